import type { ScenarioName } from './scenarios.ts';

/** A text replacement in a real source file, which plants a bug. */
export interface Patch {
  /** The file's path from the root of the repository. */
  file: string;
  /** The text to replace. It must occur exactly once; line breaks and indentation may differ. */
  find: string;
  replace: string;
}

/** A plausible bug, which the simulation must find. */
export interface Mutant {
  name: string;
  /** A sentence that says what goes wrong. docs/evidence/planted-bugs.md shows it. */
  description: string;
  patches: Patch[];
  /** The file of the system that finds the bug, from the root of the repository. Default: the system that is played. */
  system?: string;
  /** The scenario that finds the bug soonest. Default `platform`. */
  scenario?: ScenarioName;
  /** Set if `system` is played as the release after another, whose file is in the same folder. */
  release?: { old: string; rollsBack: boolean };
}
