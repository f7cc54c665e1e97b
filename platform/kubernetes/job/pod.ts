/** The fields of a pod that this code reads. */
export interface JobPod {
  metadata: { name: string };
  status?: {
    phase?: string;
    reason?: string;
    conditions?: { type: string; status: string; message?: string }[];
    containerStatuses?: {
      state?: {
        waiting?: { reason?: string; message?: string };
        running?: object;
        terminated?: { exitCode: number; reason?: string };
      };
    }[];
  };
}

/** The state of a Job's pod. */
export type PodState =
  | { state: 'waiting'; why: string }
  /** The pod will not start without intervention. */
  | { state: 'stuck'; name: string; why: string }
  | { state: 'running'; name: string }
  | { state: 'ended'; name: string; code: number }
  /** The pod has ended, and its exit code is not known. */
  | { state: 'lost'; name: string; why: string };

/** Waiting reasons of a container that do not go away without intervention. */
const UNRECOVERABLE_REASONS = [
  'ErrImagePull',
  'ImagePullBackOff',
  'ErrImageNeverPull',
  'InvalidImageName',
  'CreateContainerConfigError',
  'CreateContainerError',
];

export function podState(pod: JobPod | undefined): PodState {
  if (!pod) return { state: 'waiting', why: 'there is no pod yet' };
  const {
    metadata: { name },
    status = {},
  } = pod;
  const { waiting, running, terminated } = stateOf(status);
  if (terminated) return { state: 'ended', name, code: terminated.exitCode };
  if (status.phase === 'Succeeded' || status.phase === 'Failed')
    return { state: 'lost', name, why: status.reason ?? status.phase };
  if (running) return { state: 'running', name };
  return waiting
    ? waitingState(name, waiting)
    : { state: 'waiting', why: schedulingProblem(status) ?? 'it is being created' };
}

type Status = NonNullable<JobPod['status']>;
type State = NonNullable<NonNullable<Status['containerStatuses']>[number]['state']>;

function stateOf({ containerStatuses: [first] = [] }: Status): State {
  return first?.state ?? {};
}

function waitingState(name: string, { reason, message }: NonNullable<State['waiting']>): PodState {
  const why = [reason, message].filter(Boolean).join(': ');
  return reason !== undefined && UNRECOVERABLE_REASONS.includes(reason)
    ? { state: 'stuck', name, why }
    : { state: 'waiting', why };
}

function schedulingProblem({ conditions = [] }: Status): string | undefined {
  return conditions.find(({ type, status }) => type === 'PodScheduled' && status !== 'True')?.message;
}
