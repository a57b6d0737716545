// Compiles the package into DIRECTORY/dist, and copies its .proto files to DIRECTORY/proto. npm runs it when the package
// is installed from git or from a folder.
//
//   node client/node/assemble.js [DIRECTORY]    default: client/node

const { execFileSync, execSync } = require("node:child_process");
const { copyFileSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } = require("node:fs");
const { join, resolve } = require("node:path");

const PROTOS = ["common", "log_service", "admin", "metadata", "group", "queue"].map(
  (name) => `lograft/v1/${name}.proto`,
);

const out = resolve(process.argv[2] ?? __dirname);
process.chdir(__dirname);
const protoRoot = "../../proto/src/main/proto";
// The caller's standard output may be parsed.
const stdio = ["ignore", 2, 2];
const modifiedAt = (file) => statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0;
const run = (script, ...args) => execFileSync(process.execPath, [join("node_modules", script), ...args], { stdio });

if (modifiedAt("node_modules/.package-lock.json") <= modifiedAt("package-lock.json")) {
  // The options of an outer `npm install` are inherited, and must not apply here.
  execSync("npm ci --prefix=. --global=false --include=dev --ignore-scripts --no-audit --no-fund --loglevel=error", {
    stdio: ["ignore", "ignore", 2],
  });
}

const options = [
  "--longs=Number",
  "--enums=String",
  "--defaults",
  "--grpcLib=@grpc/grpc-js",
  "-I",
  protoRoot,
  "-O",
  "src/generated",
];
run("@grpc/proto-loader/build/bin/proto-loader-gen-types.js", ...options, ...PROTOS.slice(1));
const [, version] = readFileSync("../../pom.xml", "utf8").match(/^ {2}<version>(.*)<\/version>/m);
writeFileSync("src/generated/version.ts", `export const version = "${version}";\n`);
rmSync(join(out, "dist"), { recursive: true, force: true });
run("typescript/bin/tsc", "--outDir", join(out, "dist"));

mkdirSync(join(out, "proto/lograft/v1"), { recursive: true });
for (const file of PROTOS) copyFileSync(join(protoRoot, file), join(out, "proto", file));
