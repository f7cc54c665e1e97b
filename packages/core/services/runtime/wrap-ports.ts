import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import type { Task } from '@tradewind/tasks/port.ts';
import { hasOwnQueue } from '../../commands/queues.ts';
import { keepFailures } from '../../commands/dead-letters/failures.ts';
import { ServiceBacklogs } from '../../commands/runtime/backlog/backlogs.ts';
import { logKeptCommand } from '../../commands/runtime/backlog/kept-commands.ts';
import { attributePorts } from '../../http/runtime/attribution.ts';
import type { CreatedPart } from '../../parts/part.ts';
import { SharedProcess } from '../../parts/runtime/shared-process.ts';
import { createPersonalData } from '../../privacy/personal-data.ts';
import { withHistory } from '../../retention/runtime/history-client.ts';
import { openGate, stopDeleted } from '../../tenants/runtime/gated-ports.ts';
import { keepOwnCommands } from '../../workers/runtime/own-commands.ts';
import { takesOwnSteps } from '../access.ts';
import type { DeclaredService } from '../service.ts';
import { makePausable } from './pausable-service.ts';
import type { ServicePorts, SettingValues } from './service-ports.ts';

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

  // The rows of a backlog are delivered like messages, so they pass the further wrappers too.
  const { backlogs, ports: waiting } = openBacklogs(declared, sources, runtime);

  const queues = declared.needs.handles.filter(hasOwnQueue).map(({ queue }) => queue);
  const recording = keepFailures(stopDeleted(waiting, gate), queues, runtime, gate);
  const ports = attributePorts(recording);

  // Sealing wraps all of these, so that none of them stores a personal value or an error that quotes one.
  const sealing = messages && createPersonalData({ contract, messages, ports, runtime, settings });
  const sealed = { ...ports, ...sealing?.ports };
  const hooked = sealed.store && withHooks(sealed.store);

  return {
    gate,
    pausable,
    sealing,
    backlogs,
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

function openBacklogs<Ports extends ServicePorts>(
  { contract }: DeclaredService,
  ports: Ports,
  runtime: ServiceRuntime,
) {
  const { store, tasks, isCanary = false, continuity, sharesDatabaseWithLog } = ports;
  if (!store || !tasks) return { ports };
  // On one database, a restore brings the message back with the loss of its row.
  const canLoseRows = continuity !== undefined && !sharesDatabaseWithLog;
  const onKept = canLoseRows ? (task: Task) => logKeptCommand({ contract, runtime, store }, task) : undefined;
  const backlogs = new ServiceBacklogs({ store, tasks, runtime, isCanary, onKept });
  return { backlogs, ports: { ...ports, tasks: backlogs.wrap(tasks) } };
}

function withHooks(inner: EventStore) {
  let append: EventStore['append'] = (writes, effects) => inner.append(writes, effects);
  const store: EventStore = { ...inner, append: (writes, effects) => append(writes, effects) };
  return { store, add: (part: CreatedPart) => void (append = part.aroundAppend?.(append) ?? append) };
}
