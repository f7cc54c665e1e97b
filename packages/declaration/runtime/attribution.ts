import { actAs, currentPrincipal } from '@tradewind/chassis/acting.ts';
import { toPrincipal } from '@tradewind/chassis/http/caller.ts';
import type { Route } from '@tradewind/chassis/http/route.ts';
import type { EventStore, OutgoingTask } from '@tradewind/event-store/port.ts';
import type { Log } from '@tradewind/log/port.ts';
import type { NewEvent } from '@tradewind/messages/envelope.ts';
import { principalOf, SYSTEM } from '@tradewind/messages/principal.ts';
import type { Tasks } from '@tradewind/tasks/port.ts';

interface Ports {
  store?: Pick<EventStore, 'append'> | undefined;
  log?: Log | undefined;
  tasks?: Tasks | undefined;
}

/** Makes a route act for its caller. */
export function attributeRoute(route: Route): Route {
  return { ...route, handle: (request) => actAs(toPrincipal(request.caller), () => route.handle(request)) };
}

/**
 * Wraps the ports of a service's parts, so that each event and command says who caused it. The handler of a command acts
 * for whoever sent it. A consumer of the log acts as the system, whoever caused the event that it reads.
 */
export function attributePorts<Given extends Ports>(ports: Given): Given {
  const { store, log, tasks } = ports;
  return {
    ...ports,
    store: store && { ...store, append: attributeAppend(store) },
    log: log && { ...log, subscribe: attributeSubscribe(log) },
    tasks: tasks && attributeTasks(tasks),
  };
}

function attributeAppend(store: Pick<EventStore, 'append'>): EventStore['append'] {
  return (writes, effects) =>
    store.append(
      writes.map((write) => ({ ...write, events: write.events.map(stamp) })),
      effects?.tasks?.length ? { ...effects, tasks: effects.tasks.map(stampTask) } : effects,
    );
}

function attributeSubscribe(log: Log): Log['subscribe'] {
  return (options, handle) => log.subscribe(options, (...batch) => actAs(SYSTEM, () => handle(...batch)));
}

function attributeTasks(tasks: Tasks): Tasks {
  return {
    ...tasks,
    publish: (messages) => tasks.publish(messages.map(stampTask)),
    consume: (queue, options, handle) =>
      tasks.consume(queue, options, (delivery) => actAs(principalOf(delivery.envelope), () => handle(delivery))),
  };
}

/** Adds the current principal to a message, unless its writer has named one. */
function stamp<Message extends NewEvent>(message: Message): Message {
  return message.authtype === undefined ? { ...message, ...currentPrincipal() } : message;
}

function stampTask(task: OutgoingTask): OutgoingTask {
  return task.envelope.authtype === undefined ? { ...task, envelope: stamp(task.envelope) } : task;
}
