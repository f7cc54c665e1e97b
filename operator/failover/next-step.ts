/** The pod that the Lease names as active. Each appointment has a higher term number than the one before. */
export interface Appointment {
  pod: string;
  term: number;
}

/** The role that was last written to a pod: whether it is active, and in which term. */
export interface Role {
  pod: string;
  active: boolean;
  /** The term in which the role was written; 0 if the pod has no role yet. */
  term: number;
}

export type Step =
  /** Write a new appointment to the Lease. */
  | { do: 'appoint'; term: number }
  /** Write the active or standby role to these pods. */
  | { do: 'tell'; pods: string[]; active: boolean; term: number }
  | { do: 'nothing' };

/**
 * Returns the next write that is needed to make `wanted` the only active pod. Two pods are never active at once, even
 * with concurrent or delayed writers: a pod is activated only after every other pod was deactivated in the same term.
 * That write changes their resourceVersion, so the API server refuses a stale activation from an earlier term.
 * @param roles the roles of all pods, from one consistent list
 * @param wanted name of the pod that should be active
 */
export function nextStep(appointment: Appointment | undefined, roles: readonly Role[], wanted: string): Step {
  const own = roles.find(({ pod }) => pod === wanted);
  if (!own) return { do: 'nothing' };
  const term = Math.max(appointment?.term ?? 0, ...roles.map((each) => each.term));
  if (appointment?.pod !== wanted || appointment.term < term || isRelieved(own, term))
    return { do: 'appoint', term: term + 1 };
  const isActive = own.term === term;
  const others = roles.filter((each) => each !== own && (each.active || (!isActive && each.term < term)));
  if (others.length > 0) return { do: 'tell', pods: others.map(({ pod }) => pod), active: false, term };
  return isActive ? { do: 'nothing' } : { do: 'tell', pods: [wanted], active: true, term };
}

/** Whether a pod was deactivated in this term. Such a pod can become active only in a later term. */
function isRelieved(role: Role, term: number): boolean {
  return role.term === term && !role.active;
}
