import type { Watch } from '../log/pages.ts';
import type { RecoveryOptions, RecoveryProgress } from '../options.ts';
import type { RaiseRequest } from './plan-raises.ts';

export interface SystemRecoveryOptions
  extends Omit<RecoveryOptions, 'onProgress' | 'isAlone' | 'isStalled' | 'scope'>, RaiseRequest {
  /** Compares all events and sagas that were ever stored, and stops all services if there is something to repair. */
  full?: boolean | undefined;
  /** The services that were restored, if that is known. Another is then held only if it lacks events of the log. */
  restored?: readonly string[] | undefined;
  /** The services whose databases are taken for this installation's, although the log speaks against that. */
  trustDatabase?: readonly string[] | undefined;
  /** Services whose consumers are rewound, and whose views are rebuilt, even if the recovery finds no need for that. */
  rewind?: readonly string[] | undefined;
  /**
   * Called once a full recovery has work to do, before it writes. When it resolves, no service may run until the
   * recovery has ended. Without it, none may run from the start.
   */
  stopServices?: (() => Promise<void>) | undefined;
  /** Called once all databases are known to belong to the log, before anything else is read or changed. */
  onAdmitted?: (() => Promise<void>) | undefined;
  /** Called before the first change. */
  onRepair?: (() => void) | undefined;
  /** Gets a sentence when the recovery does something that a person may wonder about, such as holding a service. */
  onStep?: ((step: string) => void) | undefined;
  onProgress?: ((progress: SystemProgress) => void) | undefined;
}

export interface SystemProgress extends Omit<RecoveryProgress, 'phase'> {
  /**
   * `survey`: a store is compared with its topic. `fill`: lost events are republished. `rewind`: consumers' offsets are
   * corrected. `resend`: the commands of reactions are compared with their receipts.
   */
  phase: RecoveryProgress['phase'] | 'survey' | 'fill' | 'rewind' | 'resend';
}

/** Returns the signal and the progress callback for one phase of one service. */
export function watchOf(
  { signal, onProgress }: SystemRecoveryOptions,
  phase: SystemProgress['phase'],
  service: string,
  total?: number,
): Watch {
  let done = 0;
  return { signal, onPage: (size) => onProgress?.({ phase, service, done: (done += size), ...(total && { total }) }) };
}
