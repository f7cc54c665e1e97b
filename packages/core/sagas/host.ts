import type { Part } from '../parts/part.ts';
import type { SagaDefinition, SagaSubject } from './definition.ts';
import type { Sagas } from './runtime/sagas.ts';
import { sagaSettings } from './settings.ts';

export interface SagaHost {
  add(definition: SagaDefinition, subject: SagaSubject | undefined): Sagas;
  /** Hands the due timers of a schedule to `handle`, each by its id within the schedule. */
  addSchedule(name: string, handle: HandleSchedule): void;
}

export type HandleSchedule = (id: string) => Promise<void>;

/** The part that all sagas and schedules of a service share: the timer poller, the roster of processes and the metrics. */
export const sagaHost: Part<SagaHost, never> = {
  kind: 'saga-host',
  uses: [sagaSettings],
  needs: () => ({ store: true }),
};
