import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import { takesOwnSteps } from '@tradewind/declaration/access.ts';
import type { CreatedPart } from '@tradewind/declaration/part.ts';
import type { ServicePorts, SettingValues } from '@tradewind/declaration/runtime/service-ports.ts';
import { SharedProcess } from '@tradewind/declaration/runtime/shared-process.ts';
import { hasOwnQueue, type DeclaredService } from '@tradewind/declaration/service.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import { createPersonalData } from '@tradewind/privacy/personal-data.ts';
import { attributePorts } from './attribution.ts';
import { dropCopies } from './commands/copies.ts';
import { keepOwnCommands } from './commands/own-commands.ts';
import { keepFailures } from './dead-letters/failures.ts';
import { makePausable } from './pausable-service.ts';
import { withHistory } from './retention/history-client.ts';
import { openGate, stopDeleted } from './tenants/gated-ports.ts';

/**
 * Puts the wrappers between a service's parts and its adapters, from the inside out. A service without tenants,
 * retention or personal data gets no wrapper for them.
 */
export function wrapPorts(
  declared: DeclaredService,
  given: ServicePorts,
  runtime: ServiceRuntime,
  settings: SettingValues,
) {
  const { contract, personal: messages } = declared;

  // A service pauses when its database was restored. That check must not take a deleted tenant's events for lost ones.
  const { gate, ports: hiding } = openGate(declared.tenants, given, runtime);
  const { ports: checked, pausable } = makePausable(declared, hiding, runtime, settings['ON_LOG_MISMATCH'] === 'serve');

  // Kept commands, and the history that retention has cut from the log, must pass all further wrappers too.
  const keepsCommands = given.sharedCommits?.scope === 'service' && takesOwnSteps(declared);
  const keeping = keepsCommands ? keepOwnCommands(checked, runtime) : checked;
  const sources = withHistory(declared, keeping, runtime.clock);

  const queues = declared.needs.handles.filter(hasOwnQueue).map(({ queue }) => queue);
  const recording = keepFailures(stopDeleted(sources, gate), queues, runtime, gate);
  const ports = attributePorts(dropCopies(recording, queues, runtime.clock));

  // Sealing wraps all of these, so that none of them stores a personal value or an error that quotes one.
  const sealing = messages && createPersonalData({ contract, messages, ports, runtime, settings });
  const sealed = { ...ports, ...sealing?.ports };
  const hooked = sealed.store && withHooks(sealed.store);

  return {
    gate,
    pausable,
    sealing,
    /** The relay, pruning and the feed move what is stored as it is. */
    ofRuntime: checked,
    ofParts: { ...sealed, store: hooked?.store, sharedProcess: given.sharedProcess ?? new SharedProcess() },
    /** Puts on the hooks of a part, such as `aroundAppend`. The parts get their ports before their hooks exist. */
    addHooksOf: (part: CreatedPart): void => {
      hooked?.add(part);
      if (part.findOpenSaga) sealing?.sagaFinders.push(part.findOpenSaga);
    },
  };
}

function withHooks(inner: EventStore) {
  let append: EventStore['append'] = (writes, effects) => inner.append(writes, effects);
  const store: EventStore = { ...inner, append: (writes, effects) => append(writes, effects) };
  return { store, add: (part: CreatedPart) => void (append = part.aroundAppend?.(append) ?? append) };
}
