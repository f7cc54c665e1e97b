import type { Clock } from '@tradewind/chassis/clock.ts';
import type { OffsetSurvey, SurveySubjects } from '@tradewind/log/kafka/offset-survey.ts';
import { standsStill, type Standstill } from '../plan/standstill.ts';
import { RECONCILES_PER_SECOND } from '../reconcile/intervals.ts';

export type CancelWatch = () => void;

export interface IdleGroup {
  group: string;
  standstill: Standstill;
  /** Called once, when the group's offsets have moved or cannot be read. */
  moved(): void;
}

interface IdleGroupsOptions {
  survey(subjects: SurveySubjects): Promise<OffsetSurvey>;
  clock: Clock;
  /** The least interval between two surveys. */
  everyMs: number;
}

/** A survey's cost grows with its groups, so many groups are surveyed less often: 500 of them every 2 s. */
const GROUPS_PER_SECOND = 250;

/** Watches the offsets of all idle consumer groups together, so that their resources need not poll Kafka one by one. */
export class IdleGroups {
  readonly #options: IdleGroupsOptions;
  readonly #watched = new Set<IdleGroup>();
  #isRunning = false;

  constructor(options: IdleGroupsOptions) {
    this.#options = options;
  }

  watch(group: IdleGroup): CancelWatch {
    this.#watched.add(group);
    if (!this.#isRunning) void this.#run();
    return () => void this.#watched.delete(group);
  }

  async #run(): Promise<void> {
    const { clock, everyMs } = this.#options;
    this.#isRunning = true;
    while (this.#watched.size > 0) {
      await clock.sleep(Math.max(everyMs, (this.#watched.size / GROUPS_PER_SECOND) * 1_000));
      // One record may end the standstill of all groups. Their reconciles are spread, or the Lease would expire.
      for (const [at, each] of (await this.#findMoved()).entries()) {
        if (at > 0) await clock.sleep(1_000 / RECONCILES_PER_SECOND);
        if (this.#watched.delete(each)) each.moved();
      }
    }
    this.#isRunning = false;
  }

  async #findMoved(): Promise<IdleGroup[]> {
    const asked = [...this.#watched];
    if (asked.length === 0) return [];
    const groups = new Set(asked.map(({ group }) => group));
    const topics = new Set(asked.flatMap(({ standstill }) => [...standstill.ends.keys()]));
    const survey = await this.#options.survey({ groups, topics }).catch(() => undefined);
    return asked.filter(({ group, standstill }) => !survey || !standsStill(group, standstill, survey));
  }
}
