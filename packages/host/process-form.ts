import type { Clock, JobKind } from '@tradewind/chassis/clock.ts';
import { HintOutlet, type TellReplicas } from '@tradewind/chassis/hints/outlet.ts';
import { SharedWakeup } from '@tradewind/chassis/hints/shared-wakeup.ts';
import type { Route } from '@tradewind/chassis/http/route.ts';
import { QUIET_MS, Scheduler } from '@tradewind/chassis/scheduler/scheduler.ts';
import type { Service } from '@tradewind/chassis/service.ts';
import type { Wakeup } from '@tradewind/chassis/wakeup.ts';
import { announceRoutes } from '@tradewind/core/http/public-route.ts';
import type { Replicas } from './replicas/replicas.ts';

/** The ways in which the processes of a system divide its services among them. */
export type ProcessForm =
  /** One service, whose replicas share its database. A canary leaves its failures to the other replicas. */
  | { type: 'pod'; isCanary?: boolean }
  /** All services, each with a database of its own, and no other process: `tradewind start`. It rests as pods or as `serve` does. */
  | { type: 'embedded'; restsLike: 'pods' | 'serve'; isDebugged?: boolean | undefined }
  /** All services on one database, beside other such processes: `tradewind serve` and `embed`. */
  | { type: 'one-database'; replicas: Replicas };

/** In a process with all services, the readers of the log are woken for each record, so their polls only make up for a lost hint. */
export const LOG_POLL_MS = 1_000;
/** In a pod, a job that no scan knows of rests only if it is quicker than this, and then while the store has no commits. */
const QUICK_JOB_MS = 1_000;

/** Returns the scheduler of a process, and the kinds of jobs that may rest although no scan finds their work. */
export function scheduleOf(form: ProcessForm, clock: Clock): { scheduler: Scheduler; hinted: JobKind[] } {
  const hinted: JobKind[] = ['service', 'roster'];
  switch (form.type) {
    case 'pod': {
      // Each replica rests by itself, so a leader keeps its lease. No hint tells of a replica that has gone, so scans do not get rarer.
      const options = { holdsBelowMs: QUICK_JOB_MS, keepsLeases: true, restingScanMs: QUIET_MS };
      return { scheduler: new Scheduler(clock, options), hinted: [] };
    }
    case 'embedded':
      return form.restsLike === 'serve'
        ? { scheduler: new Scheduler(clock), hinted }
        : { scheduler: new Scheduler(clock, { holdsBelowMs: 0, keepsLeases: true }), hinted: [] };
    case 'one-database':
      return { scheduler: form.replicas.scheduler, hinted };
  }
}

/** The way by which the hints of a process's services reach the requests that wait for them. */
interface HintWay {
  hints: Wakeup;
  /** Gives a service the routes that a gateway in another process needs. */
  expose?(service: Service): Service;
  close?(): Promise<void> | void;
}

export function openHints(form: ProcessForm, local: Wakeup, clock: Clock, tellReplicas?: TellReplicas): HintWay {
  switch (form.type) {
    case 'pod': {
      const outlet = new HintOutlet(local, clock, tellReplicas);
      const close = () => outlet.close();
      const routesOf = (service: Service): Route[] => [...service.routes, announceRoutes(service), outlet.route];
      return { hints: outlet, close, expose: (each) => ({ ...each, routes: routesOf(each), interruptWaits: close }) };
    }
    case 'embedded':
      return { hints: new SharedWakeup(local, clock) };
    case 'one-database':
      return form.replicas.shareHints(local);
  }
}
