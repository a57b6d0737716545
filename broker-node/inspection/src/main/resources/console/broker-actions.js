// The dialogs that configure a broker, take it out of service, change its part in the quorum, and cancel a move.
import { choice, el, field } from "./elements.js";
import { amount } from "./format.js";
import { ask } from "./requests.js";

/** @import { Action } from "./actions.js" */

/** Those that fit the broker's state. @param {Answers["broker"]} broker @returns {Action[]} */
export function brokerActions({ brokerId, state, voter, controller, fate, denial }) {
  const id = String(brokerId);
  const isDown = state === "fenced";
  /** @param {"add-voter" | "remove-voter" | "make-controller" | "end-maintenance" | "undrain-broker" | "cancel-retirement"} path @param {string} outcome */
  const change = (path, outcome) => async () => {
    await ask(path, { id }, "POST");
    return `Broker ${id} ${outcome}.`;
  };
  /** @type {[boolean, Action][]} */
  const all = [
    [
      !isDown && voter && !controller,
      {
        label: "Make controller",
        title: `Make broker ${id} the controller`,
        fields: () => [el("p", {}, "Changes of the metadata wait for a moment. Producers and consumers go on.")],
        run: change("make-controller", "is the controller"),
      },
    ],
    [
      !isDown && !voter,
      {
        label: "Add voter",
        title: `Make broker ${id} a voter`,
        fields: () => [el("p", {}, "It joins the metadata quorum.")],
        run: change("add-voter", "is a voter"),
      },
    ],
    [
      voter,
      {
        label: "Remove voter",
        title: `Remove the vote of broker ${id}`,
        warning:
          "The metadata quorum gets smaller. Remove the broker from metadata.voters in each broker's file afterwards.",
        run: change("remove-voter", "is no longer a voter"),
      },
    ],
    [
      state === "live",
      {
        label: "Drain",
        title: `Drain broker ${id}`,
        warning: "The broker hands over its partitions and leaves their in-sync sets.",
        run: async () => {
          const { isComplete, leadershipsLeft } = await ask("drain-broker", { id }, "POST");
          return isComplete
            ? `Broker ${id} is drained.`
            : `Broker ${id} is draining, and still leads ${amount(leadershipsLeft, "partition")}.`;
        },
      },
    ],
    [
      state === "draining" && !fate?.retiring,
      {
        label: "End drain",
        title: `End the drain of broker ${id}`,
        run: change("undrain-broker", "takes part again"),
      },
    ],
    [
      !fate?.maintenanceUntilMs,
      {
        label: "Maintenance",
        title: `Announce maintenance of broker ${id}`,
        fields: () => [
          el("p", {}, "For this long, the cluster does not replace the broker's replicas if it is down."),
          field("Hours", "hours", { hours: "4" }, "number"),
        ],
        run: async ({ hours = "" }) => {
          await ask("begin-maintenance", { id, hours }, "POST");
          return `Broker ${id} is in maintenance.`;
        },
      },
    ],
    [
      Boolean(fate?.maintenanceUntilMs),
      {
        label: "End maintenance",
        title: `End the maintenance of broker ${id}`,
        run: change("end-maintenance", "is no longer in maintenance"),
      },
    ],
    [
      isDown && !fate?.retiring,
      {
        label: "Replace",
        title: `Replace broker ${id}`,
        warning: "Another broker gets its replicas and its vote. Then the broker is removed from the cluster's lists.",
        fields: () => [field("Id of the broker that takes its place", "successor", {}, "number")],
        typed: id,
        run: async ({ successor = "" }) => {
          await ask("replace-broker", { id, successor }, "POST");
          location.hash = "cluster";
          return `Broker ${id} is being replaced by broker ${successor}.`;
        },
      },
    ],
    [
      Boolean(fate?.retiring),
      {
        label: "Keep",
        title: `Keep broker ${id} in the cluster`,
        fields: () => [el("p", {}, "Its decommission or replacement ends. Replicas that have moved stay there.")],
        run: change("cancel-retirement", "stays in the cluster"),
      },
    ],
    [
      isDown,
      {
        label: "Forget",
        title: `Forget broker ${id}`,
        warning: "The broker is removed from the cluster's lists. It must have no replicas and no vote.",
        typed: id,
        run: async () => {
          await ask("forget-broker", { id }, "POST");
          location.hash = "cluster";
          return `Broker ${id} is forgotten.`;
        },
      },
    ],
  ];
  return all.filter(([fits]) => fits).map(([, what]) => ({ ...what, denial }));
}

/** @param {number} brokerId @param {Setting} setting @param {SettingChoices} choices @returns {Action[]} */
export function brokerSettingActions(brokerId, { name, value, source }, { forAll, forOne, denial }) {
  if (!forAll.includes(name)) return [];
  const scopes = { all: "All brokers", ...(forOne.includes(name) ? { one: `Broker ${brokerId}` } : {}) };
  const present = source === "this broker" ? "one" : "all";
  /** @param {string | undefined} scope @param {Record<string, string>} change */
  const send = (scope, change) =>
    ask("configure-broker", { ...(scope === "one" ? { id: String(brokerId) } : {}), setting: name, ...change }, "POST");
  const loss = "Records that the new value does not keep are deleted. This cannot be undone.";
  const warning = () =>
    /retention|cleanup\.policy|deletions/.test(name) ? el("p", { class: "banner warn" }, loss) : "";
  /** @type {Action} */
  const edit = {
    label: "Change",
    title: `Change ${name}`,
    denial,
    fields: () => [
      warning(),
      field("Value", "to", { to: value }, "text"),
      choice("For", "scope", { scope: present }, scopes),
    ],
    run: async ({ to = "", scope }) => {
      await send(scope, { to });
      return `${name} is changed.`;
    },
  };
  /** @type {Action} */
  const unset = {
    label: "Unset",
    title: `Unset ${name}`,
    denial,
    fields: () => [el("p", {}, `This removes the value that was set for ${source}.`), warning()],
    run: async () => {
      await send(present, {});
      return `${name} is unset.`;
    },
  };
  return source === "this broker" || source === "all brokers" ? [unset, edit] : [edit];
}

/** @param {MoveState} move @param {string | null} denial @returns {Action} */
export const cancelMove = ({ topic, partition, formerReplicas }, denial) => ({
  label: "Cancel move",
  confirm: "Stop moving",
  title: `Cancel the move of ${topic}-${partition}`,
  denial,
  warning: `The partition stays on broker ${formerReplicas.join(", ")}. What was copied so far is deleted.`,
  run: async () => {
    await ask("cancel-move", { topic, partition: String(partition) }, "POST");
    return `The move of ${topic}-${partition} is cancelled.`;
  },
});
