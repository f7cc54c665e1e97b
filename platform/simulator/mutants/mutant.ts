import type { ScenarioName } from '@tradewind/simulation/scenario.ts';

/** Replaces a text of the real source. */
export interface Patch {
  /** Path from the root of the repository. */
  file: string;
  /** Must be in the file exactly once; line breaks and indentation may differ. */
  find: string;
  replace: string;
}

/** A plausible bug, which the simulation must find. */
export interface Mutant {
  name: string;
  /** What goes wrong, in a sentence: docs/planted-bugs.md shows it. */
  description: string;
  patches: Patch[];
  /** What finds it soonest. Default `platform`. */
  scenario?: ScenarioName;
}
