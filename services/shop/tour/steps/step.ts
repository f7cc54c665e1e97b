import type { Graph } from '../graphs/show.ts';
import type { Stage } from '../stage.ts';

export interface Step {
  /** The pattern, for the list of steps. */
  shows: string;
  /** What the step does to the installation. */
  breaks: string;
  graphs: Graph[];
  /**
   * Runs the step, and undoes what it has broken.
   * @throws Error in one line when the cluster does not do what the step shows.
   */
  play(stage: Stage): Promise<void>;
}
