import { parseCommandId } from '@tradewind/core/sagas/runtime/commands.ts';
import type { AppendEffects } from '@tradewind/event-store/port.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';

/** Remembers the commands that sagas have made during a run. A store keeps none of them once it is sent. */
export class SagaCommandRecord {
  /** The copies of each command, by its id. A command that is sent again is made again. */
  readonly copies = new Map<string, Envelope[]>();

  note({ tasks = [] }: AppendEffects = {}): void {
    for (const { envelope } of tasks)
      if (parseCommandId(envelope.id)) this.copies.getOrInsert(envelope.id, []).push(envelope);
  }
}
