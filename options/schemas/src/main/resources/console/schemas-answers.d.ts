// The JSON that the console's routes answer with. ConsoleAnswersTest generates it from the records of ConsoleApiRoutes.
// biome-ignore-all format: the file is generated

/** By path below /api/. */
interface Answers {
  "check-schema": SchemaChecked;
  "register-schema": SchemaRegistered;
  "subject": SubjectPage;
  "subjects": SubjectList;
}

type SchemaChecked = {
  reasons: string[];
  warnings: string[];
};
type SchemaLink = {
  name: string;
  subject: string;
  version: number;
};
type SchemaRegistered = {
  version: number;
  id: number;
};
type SchemaRow = {
  subject: string;
  version: number;
  id: number;
  type: string;
  isDeleted: boolean;
  references: SchemaLink[];
};
type SchemaText = {
  version: number;
  type: string;
  text: string;
};
type SubjectList = Paged<SchemaRow> & {
  denial: string | null;
};
type SubjectPage = Paged<SchemaRow> & {
  compatibility: string;
  mode: string;
  shown: SchemaText;
  against: SchemaText;
  denial: string | null;
  checkDenial: string | null;
};
