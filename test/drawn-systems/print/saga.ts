import type {
  Branch,
  Child,
  Condition,
  List,
  Placement,
  Repeat,
  Saga,
  Send,
  Step,
  Wait,
  WaitFor,
  WaitForReply,
} from '../design/design.ts';
import { isIn, isScheduled, partNamed, partsOf, publishes, REASONS, replyStepOf } from '../design/lookups.ts';
import { code, toSource, type Code, type Options } from './code.ts';
import { printOwnReplyRoute, printOwnSagaRoute } from './own-routes.ts';
import { toDuration, type Printed, type Printer } from './printer.ts';
import { OWN_THING, printInspection, printRoute } from './routes.ts';
import { printMapping } from './worker.ts';

export function printSaga(printer: Printer, part: Saga): Printed {
  const { name, formerly } = printer.naming(part);
  const flow = new FlowPrinter(printer, part);
  const publishing = (verb: 'Started' | 'Did' | 'Undid') =>
    publishes(printer.design, part)
      ? code(`(input) => ${printer.message(verb, part.name)}(via('${part.name}', input))`)
      : undefined;
  const events = { started: publishing('Started'), confirmed: publishing('Did'), cancelled: publishing('Undid') };
  const declared = flow.saga(name, part.steps, { formerly, ...events }) + printTriggers(printer, part);
  return {
    source: `${flow.preamble.join('\n')}\nconst ${part.name} = ${declared};`,
    listed: [part.name, ...routesOf(printer, part), printInspection(part.name)],
  };
}

function printTriggers(printer: Printer, { name, startOn, cancelOn }: Saga): string {
  const trigger = (method: string, part: string, read: string, options: Options) =>
    `\n.${method}(${printer.message('Did', part)}, ${read}, ${toSource(printer.options(method, options))})`;
  const which = `(data) => ({ id: data.caseId, reason: '${REASONS.signalled}' })`;
  return [
    startOn && trigger('startOn', startOn.part, printMapping(name, startOn.skips), { from: startOn.from }),
    cancelOn && trigger('cancelOn', cancelOn.part, which, { early: cancelOn.early }),
  ].join('');
}

function routesOf(printer: Printer, part: Saga): string[] {
  const { name } = part;
  const common = { access: part.access, rule: OWN_THING };
  const write = (does: 'do' | 'cancel') => {
    if (part.ownShape) return printOwnSagaRoute(printer, part, does);
    return does === 'do'
      ? printRoute(printer, 'post', { ...common, path: `/${name}/do`, target: name, takesData: true })
      : printRoute(printer, 'post', { ...common, path: `/${name}/{id}/cancel`, target: `${name}.cancel` });
  };
  return [
    ...(part.startOn || isScheduled(printer.design, part) ? [] : [write('do')]),
    write('cancel'),
    ...(replyStepOf(part) ? [printReplyRoute(printer, part)] : []),
    printRoute(printer, 'get', { ...common, path: `/${name}/{id}`, target: name, shown: ['caseId', 'mark'] }),
  ];
}

function printReplyRoute(printer: Printer, part: Saga): string {
  if (part.ownShape) return printOwnReplyRoute(printer, part);
  const { name, access } = part;
  return printRoute(printer, 'post', {
    path: `/${name}/{caseId}/reply`,
    target: `${name}.reply(${printer.message('Replied', name)})`,
    access: access && { who: access.who },
    rule: '(caller, _, { input }) => caller.id === input.customerId',
    takesData: true,
  });
}

/** Prints the steps of one saga. Its children and shared functions go into the preamble. */
class FlowPrinter {
  readonly preamble: string[] = [];
  readonly #printer: Printer;
  readonly #part: Saga;

  constructor(printer: Printer, part: Saga) {
    this.#printer = printer;
    this.#part = part;
  }

  saga(name: string, steps: Step[], options: Options): string {
    const all = this.#printer.options('saga', { input: code('order'), id: 'caseId', ...options });
    return `saga(${this.#printer.contractOf(this.#part.name)}, '${name}', ${toSource(all)})${this.#steps(steps, false)}`;
  }

  #steps(steps: Step[], isRepeated: boolean): string {
    const { design, settings } = this.#printer;
    const present = steps.filter((step) => isIn(design, settings.edition, step));
    return present.map((step) => `\n${this.#step(step, isRepeated)}`).join('');
  }

  #step(step: Step, isRepeated: boolean): string {
    switch (step.kind) {
      case 'send':
        return this.#send(step, isRepeated);
      case 'waitFor':
        return this.#waitFor(step);
      case 'waitForReply':
        return this.#waitForReply(step);
      case 'wait':
        return this.#wait(step);
      case 'child':
        return this.#child(step);
      default:
        return this.#control(step);
    }
  }

  #control(step: Exclude<Step, Send | WaitFor | WaitForReply | Wait | Child>): string {
    switch (step.kind) {
      case 'denyCancel':
        return this.#call('denyCancel', [], {});
      case 'branch':
        return this.#branch(step);
      case 'repeat':
        return this.#repeat(step);
      case 'cancelIf':
        return this.#call('cancelIf', [`'${step.name}'`, this.#condition(step.condition).text], this.#retirement(step));
      case 'confirm':
        this.#printer.used.add('confirm');
        return '.confirm()';
    }
  }

  #send(step: Send, isRepeated: boolean): string {
    const printer = this.#printer;
    const { to, effect } = step;
    const data = step.hasData && this.#feeFunction(step, isRepeated);
    const sent = this.#call('step', [printer.message('Do', to)], {
      done: code(printer.message('Did', to)),
      ...this.#rejection(step),
      ...this.#list(step.each, 'slot'),
      data,
      name: printer.extra('step.name', `use-${to}`),
      key: step.isKeyed && 'caseId',
      timeout: toDuration(step.timeoutMs),
      attempts: step.attempts,
      pivot: effect === 'pivot' || undefined,
      mayStay: effect === 'mayStay' || undefined,
      ...this.#ownership(step),
      ...this.#placement(step),
    });
    const hasUndo = effect === 'undo' || (effect === 'mayStay' && printer.extra('undo.retired', true));
    return hasUndo ? `${sent}\n${this.#undo(step, data)}` : sent;
  }

  #undo(step: Send, data: Code | undefined): string {
    const printer = this.#printer;
    const rejected = printer.extra('undo.rejected', this.#denialOf(step));
    return this.#call('undo', [printer.message('Undo', step.to)], {
      done: code(printer.message('Undid', step.to)),
      rejected,
      detail: rejected && printer.extra('undo.detail', code(`() => 'not undone'`)),
      data,
      name: printer.extra('undo.name', `free-${step.to}`),
      key: step.isKeyed && 'caseId',
      retired: step.effect === 'mayStay' || undefined,
    });
  }

  /** A step must name the owner of an aggregate that only a rule guards, if it has a list, or if an event may have started its saga. */
  #ownership({ to, each }: Send): Options {
    const target = partNamed(this.#printer.design, to);
    if (target.kind !== 'aggregate') return { shared: this.#printer.extra('step.shared', true) };
    const who = target.access?.who;
    const followsEvent = partsOf(this.#printer.design, 'saga').some(
      (saga) => saga.startOn ?? isScheduled(this.#printer.design, saga),
    );
    if (each && target.id === 'customerId') return { owner: 'customerId' };
    if (who === 'rule' || (who === 'owner' && (followsEvent || each))) return { owner: 'customerId' };
    return who === 'owner' ? {} : { shared: this.#printer.extra('step.shared', true) };
  }

  #denialOf({ to }: Send): Code | undefined {
    const target = partNamed(this.#printer.design, to);
    return 'denies' in target && target.denies?.by === 'event' ? code(this.#printer.message('Denied', to)) : undefined;
  }

  #rejection(step: Send): Options {
    const denial = this.#denialOf(step);
    if (step.tolerated) return { tolerated: denial };
    return {
      rejected: denial,
      reason: this.#printer.extra('step.reason', REASONS.rejected),
      detail: denial && this.#printer.extra('step.detail', code(`() => 'denied'`)),
    };
  }

  /** Declares the function `data` that a step shares with its undo. */
  #feeFunction(step: Send, isRepeated: boolean): Code {
    const name = `${this.#part.name}${step.to}Data`;
    const fee = this.#printer.changeOf(step) === 'other-fee' ? 50 : 200;
    const amount = isRepeated ? ', amount: (item ?? input).amount + round - 1' : '';
    this.preamble.push(`const ${name} = (input, _, { item, round }) => ({ ...input, ...item, fee: ${fee}${amount} });`);
    return code(name);
  }

  /** The second item has a higher amount, so that one item can be denied alone. */
  #list(list: List | undefined, key: 'slot' | 'caseId'): Options {
    if (!list) return {};
    const id = key === 'caseId' ? `, caseId: input.caseId + '.' + slot` : '';
    const each = code(`(input) => ['a', 'b'].map((slot, more) => ({ slot, amount: input.amount + more${id} }))`);
    return { each, by: list.by && 'slot', atOnce: list.atOnce };
  }

  #waitFor(step: WaitFor): string {
    const { entries, deadline } = step;
    const events = entries.map((entry) => code(this.#printer.message('Did', entry)));
    return this.#call('waitFor', [toSource(events.length === 1 ? events[0] : events)], {
      key: 'caseId',
      name: this.#printer.extra('waitFor.name', `await-${entries[0]}`),
      ...this.#deadline(deadline),
      early: step.early,
      match: step.ignores === undefined ? undefined : code(`(data) => data.amount !== ${step.ignores}`),
      ...this.#placement(step),
    });
  }

  #waitForReply(step: WaitForReply): string {
    const message = (verb: 'Asked' | 'Replied') => this.#printer.message(verb, this.#part.name);
    return this.#call('waitForReply', [message('Replied')], {
      ...this.#list(step.each, 'slot'),
      from: step.namesUser && code('(input) => input.customerId'),
      asked: step.announces && code(`(input, _, { item }) => ${message('Asked')}({ ...input, ...item })`),
      ...this.#deadline(step.deadline),
      ...this.#placement(step),
    });
  }

  #deadline(deadline: WaitFor['deadline']): Options {
    if (!deadline) return {};
    const ms = this.#printer.toMs(deadline.beats);
    const end = deadline.isComputed
      ? { until: code(`(input, _, { now }) => now + ${ms}`) }
      : { timeout: toDuration(ms) };
    return { ...end, tolerated: deadline.tolerated };
  }

  #wait(step: Wait): string {
    const ms = this.#printer.toMs(step.beats);
    const options = { name: step.name, ...this.#placement(step) };
    if (step.computes === 'date') return this.#call('waitUntil', [`(input, _, { now }) => now + ${ms}`], options);
    return this.#call('wait', [step.computes ? `() => '${ms}ms'` : `'${ms}ms'`], options);
  }

  #child(step: Child): string {
    const declared = this.saga(step.name, step.steps, {});
    this.preamble.push(`const ${step.name} = ${declared};`);
    return this.#call('child', [step.name], {
      name: this.#printer.extra('child.name', `run-${step.name}`),
      ...this.#list(step.each, 'caseId'),
      data: step.hasData && code('(input, _, { item }) => ({ ...input, ...item })'),
      tolerated: step.tolerated,
      ...this.#placement(step),
    });
  }

  #branch(step: Branch): string {
    const block = (steps: Step[]) => code(`(saga) => saga${this.#steps(steps, false)}`);
    return this.#call('branch', [`'${step.name}'`], {
      when: this.#condition(step.condition),
      then: block(step.steps),
      otherwise: step.otherwise && block(step.otherwise),
      ...this.#retirement(step),
    });
  }

  #repeat(step: Repeat): string {
    const { name, condition, atMost, tolerated } = step;
    const options = { until: this.#condition(condition), atMost, tolerated, ...this.#retirement(step) };
    return this.#call('repeat', [`'${name}'`, `(saga) => saga${this.#steps(step.steps, true)}`], options);
  }

  #placement(step: Placement): Options {
    return { when: step.when && this.#condition(step.when), alongside: step.alongside, ...this.#retirement(step) };
  }

  #retirement(step: object): Options {
    return { retired: this.#printer.changeOf(step) === 'retired' || undefined };
  }

  /** A condition on an answer is the event itself, or a function for a denial. */
  #condition(condition: Condition): Code {
    if ('amountOver' in condition) return code(`(input) => input.amount > ${condition.amountOver}`);
    const { answer, of } = condition;
    return code(
      answer === 'Did'
        ? this.#printer.message(answer, of)
        : `(_, answers) => answers.${this.#printer.nameOf(answer, of)} !== undefined`,
    );
  }

  #call(method: string, args: string[], options: Options): string {
    return `.${method}(${[...args, toSource(this.#printer.options(method, options))].join(', ')})`;
  }
}
