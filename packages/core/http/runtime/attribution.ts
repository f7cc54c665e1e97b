import { actAs, currentPrincipal } from '@tradewind/chassis/acting.ts';
import { toPrincipal } from '@tradewind/chassis/http/caller.ts';
import type { Route } from '@tradewind/chassis/http/route.ts';
import type { EventStore, OutgoingTask } from '@tradewind/event-store/port.ts';
import type { Log } from '@tradewind/log/port.ts';
import type { NewEvent } from '@tradewind/messages/envelope.ts';
import { principalOf, SYSTEM } from '@tradewind/messages/principal.ts';
import type { Tasks } from '@tradewind/tasks/port.ts';

/** Wraps a route so that the events and commands that it writes name the request's caller as their principal. */
export function attributeRoute(route: Route): Route {
  return { ...route, handle: (request) => actAs(toPrincipal(request.caller), () => route.handle(request)) };
}

/** Lets each new event and command name its principal: the user or service that has caused it. */
export function attributeAppend(append: EventStore['append']): EventStore['append'] {
  return (writes, effects) =>
    append(
      writes.map((write) =>
        write.events.some(lacksPrincipal) ? { ...write, events: write.events.map(stamp) } : write,
      ),
      effects?.tasks?.some(({ envelope }) => lacksPrincipal(envelope))
        ? { ...effects, tasks: effects.tasks.map(stampTask) }
        : effects,
    );
}

export function attributePublish(publish: Tasks['publish']): Tasks['publish'] {
  return (messages) => publish(messages.map(stampTask));
}

/** What a command's handler writes gets the principal of that command. */
export function actAsSender(consume: Tasks['consume']): Tasks['consume'] {
  return (queue, options, handle) =>
    consume(queue, options, (delivery) => actAs(principalOf(delivery.envelope), () => handle(delivery)));
}

/** What a consumer of the log writes gets the principal `system`. */
export function actAsSystem(subscribe: Log['subscribe']): Log['subscribe'] {
  return (options, handle) => subscribe(options, (...batch) => actAs(SYSTEM, () => handle(...batch)));
}

function lacksPrincipal({ authtype }: NewEvent): boolean {
  return authtype === undefined;
}

/** Adds the current principal (the caller, or the system) to a message, unless the message already names one. */
function stamp<Message extends NewEvent>(message: Message): Message {
  return lacksPrincipal(message) ? { ...message, ...currentPrincipal() } : message;
}

function stampTask(task: OutgoingTask): OutgoingTask {
  return lacksPrincipal(task.envelope) ? { ...task, envelope: stamp(task.envelope) } : task;
}
