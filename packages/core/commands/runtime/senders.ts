/** The id of a reaction's or a schedule's command. */
const SENT_ONCE = /^([^.:]+\.on\.[^:]+|schedule:[^:]+):/;

/** Whether no saga waits for a command, so that nothing sends it again if it is dropped or becomes a dead letter. */
export function isSentOnce(commandId: string): boolean {
  return SENT_ONCE.test(commandId);
}

/** Matches the id of a saga's command. The saga's id comes last, since only it may contain a colon. */
export const SAGA_COMMAND_ID = /^([a-z0-9-]+\.[a-z0-9-]+):([a-z0-9-]+(?:~\d+)?(?:\.\d+)?):(\d+):(.+)$/s;
