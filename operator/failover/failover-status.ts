import type { StatusPart } from '../reconcile/status-writer.ts';
import type { Choice } from './choice.ts';
import type { Holder } from './role-writer.ts';

/**
 * Builds the status that names the active pod and the reason, or says why no pod is active.
 * @param refusal why the user's last switch-over request was refused
 */
export function describeActive(choice: Choice, active: Holder | undefined, refusal: string | undefined): StatusPart {
  if (choice.state === 'nobody' || !active)
    return { condition: { status: 'False', reason: 'NoPodReady', message: 'No pod is ready to be active.' } };
  const { pod, because } = active;
  if (choice.state === 'stays' && choice.flaw !== undefined)
    return {
      activePod: pod,
      condition: {
        status: 'False',
        reason: 'NoneBetter',
        message: `${pod} ${choice.flaw}. It stays active, since no other pod is known to be better.`,
      },
    };
  const message = [`${pod} is active, since ${because}.`, refusal && `The last request was refused: ${refusal}.`];
  return {
    activePod: pod,
    condition: { status: 'True', reason: 'PodActive', message: message.filter(Boolean).join(' ') },
  };
}
