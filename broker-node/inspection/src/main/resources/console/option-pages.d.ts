// The broker generates option-pages.js from the options that it has.
import type { Page } from "./requests.js";

/** An option's entry of the menu. It stands before the core's entry `before`, and opens its first page. */
export interface MenuEntry {
  text: string;
  before: string;
  pages: Record<string, Page>;
  /** Whether its pages need the right to describe the cluster. */
  ofCluster?: boolean;
}

export const OPTION_ENTRIES: MenuEntry[];
