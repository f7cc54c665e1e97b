import { behaviourOf } from '@tradewind/messages/behaviour.ts';
import { nameOf, type Contract } from '@tradewind/messages/contract.ts';
import { conversionsIn, isConvertedBy } from '@tradewind/messages/conversions.ts';
import { refuseAndGoOn } from '@tradewind/messages/refusals.ts';

/**
 * Refuses an event of an aggregate's state with a conversion that no command has. It runs when the event is made, so a value
 * that returns from the state would meet it again.
 * @throws CodedError `declaration-invalid`
 */
export function checkEvolved({ events }: Contract, { name, evolve }: { name: string; evolve: object }): void {
  for (const event of Object.values(events).filter(({ type }) => Object.hasOwn(evolve, type))) {
    const { schema, passed = [] } = event.definition;
    const late = conversionsIn(schema).find(
      (each) => !isConvertedBy(each, passed) && !behaviourOf(each.convert).isIdempotent,
    );
    if (late)
      refuseAndGoOn(
        `${nameOf(event)} would convert ${late.field || 'its data'} each time that the aggregate ${name} makes it, also a value from the state that is converted already: move the conversion to the command, or into decide`,
      );
  }
}
