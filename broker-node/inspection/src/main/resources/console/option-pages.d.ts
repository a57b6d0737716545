// The broker generates option-pages.js from the options that it has.
import type { Action } from "./actions.js";
import type { Page } from "./requests.js";

/** An option's entry of the menu. It stands before the entry `before`, and opens its first page. */
export interface MenuEntry {
  text: string;
  before: string;
  pages: Record<string, Page>;
  /** Whether its pages need the right to describe the cluster. */
  ofCluster?: boolean;
  /** Returns what a topic's page shows below its consumer groups. */
  readersOf?: (topic: string, left: AbortSignal) => HTMLElement[];
  /** Lets the user choose among the dead letters in a list of records. */
  deadLetters?: {
    /** Returns the line below a letter, with a checkbox and the reason, or null if the letter is not the option's. */
    line: (letter: ConsoleRecordView, death: DeadLetterDetails, reason: HTMLElement) => HTMLElement | null;
    action: (topic: string, chosen: ConsoleRecordView[]) => Action;
  };
}

export const OPTION_ENTRIES: MenuEntry[];
