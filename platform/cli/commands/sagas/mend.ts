import { names } from '@tradewind/core/sagas/domain/instance.ts';
import type { SagaStory } from '@tradewind/core/sagas/inspection/schemas.ts';
import { scopedTarget } from '@tradewind/messages/tenant.ts';
import { Option, type Command } from 'commander';
import { withApi } from '../../api.ts';
import { addCommand } from '../../command-help.ts';
import { toRequest } from '../../request-words.ts';
import { fetchRoutes } from '../../served-routes.ts';
import { UserError, writeResult, type CommandContext } from '../../terminal.ts';
import { findStory, kindsIn, sagaOption, sagaTenantOption, scopeId } from './find.ts';
import { formatWaits } from './format.ts';

const MAX_NAMED = 10;

interface Options {
  saga?: string;
  tenant?: string;
  step: string;
  item?: string;
  reason: string;
  event?: string;
  json?: true;
}

export function skip(parent: Command, context: CommandContext): void {
  const command = addCommand(parent, 'skip <id>', {
    summary: 'take a saga past a step or an undo that cannot succeed, with a reason',
    description:
      'Takes a saga past a step or an undo that it is at. The command of the step is withdrawn, so its retries and dead letters no longer run. ' +
      'The skip is refused if a later step reads the answer: use `sagas answer` then.',
    examples: [
      'sagas skip 7f3a --step refund --reason "refunded by hand, ticket 4711"',
      'sagas skip 7f3a --step release --item seat-12 --reason "the seat no longer exists"',
    ],
    changes: true,
    exits: { 0: 'the saga has gone past the step' },
  });
  addStepOptions(command, context).action((id: string, options: Options) => mend(id, options, command, context));
}

export function answer(parent: Command, context: CommandContext): void {
  const command = addCommand(parent, 'answer <id> [data...]', {
    summary: 'give a step its answer by hand, with a reason',
    description:
      'Ends a step with an event that you give, which is checked against its contract. Write its data as for `tradewind call`: NAME=TEXT, NAME:=JSON, a whole JSON object, or @FILE. ' +
      'Later steps and undos read that data. The event is stored in the saga only, so no view sees it.',
    examples: [
      'sagas answer 7f3a --step charge --reason "charged at the desk" bookingId=7f3a amount:=4200',
      'sagas answer 7f3a --step charge --event Declined --reason "the card is blocked" bookingId=7f3a',
    ],
    changes: true,
    exits: { 0: 'the step has its answer' },
  });
  addStepOptions(command, context)
    .addOption(new Option('--event <name>', 'the event that answers; default: the only one that means "done"'))
    .action((id: string, words: string[], options: Options) => {
      const { body: data = {} } = toRequest('POST', '/', words);
      return mend(id, { ...options, given: { event: options.event, data } }, command, context);
    });
}

function addStepOptions(command: Command, context: CommandContext): Command {
  return command
    .requiredOption('--step <name>', 'the step or the undo, as `sagas show` names it')
    .requiredOption('--reason <text>', "why; it stays in the saga's history, with your name")
    .option('--item <key>', 'the item, if the step runs for several items of a list')
    .addOption(sagaOption(context))
    .addOption(sagaTenantOption());
}

async function mend(
  typedId: string,
  options: Options & { given?: object },
  command: Command,
  context: CommandContext,
): Promise<void> {
  const { given, reason, json } = options;
  const id = scopeId(typedId, options);
  await withApi(command, context, async (api) => {
    const before = await findStory(api, kindsIn(await fetchRoutes(api), options.saga), id);
    const { name } = before;
    const step = chooseInstance(before, options);
    const path = scopedTarget(id, (own) => `/sagas/${name}/${own}/${given ? 'answer' : 'skip'}`);
    const after = await api.request<SagaStory>({ method: 'POST', path, body: { step, reason, ...given } });
    const hadCommand = before.waits?.some((each) => each.step === step && each.for === 'answer');
    writeResult(context, json, after, () =>
      [
        `The step ${step} of the ${name} ${id} is ${given ? 'answered' : 'skipped'}.`,
        `The ${name} is ${after.state}${after.waits ? `, and waits for ${formatWaits(after)}` : ''}.`,
        ...(hadCommand ? ['The command is withdrawn. A call that is already under way may still take effect.'] : []),
      ].join('\n'),
    );
  });
}

/**
 * Finds the item or the round that a step's name means. The request names that one, so a retry cannot end the next.
 * @throws UserError unless the options mean one at most
 */
function chooseInstance({ steps, mendable = [] }: SagaStory, { step, item }: Options): string {
  const ofStep = mendable.filter((each) => names(step, each.step));
  const [meant, other] = ofStep.filter((each) => item === undefined || each.item === item);
  if (meant && !other) return meant.step;
  if (ofStep.length === 0) return steps.find((each) => names(step, each)) ?? step;
  const items = ofStep.slice(0, MAX_NAMED).flatMap((each) => each.item ?? []);
  if (items.length === 0) throw new UserError(`the step ${step} has no items: leave out --item`);
  throw new UserError(
    `say which item of ${step} with --item: the saga waits for ${items.join(', ')}${ofStep.length > MAX_NAMED ? ' and more' : ''}`,
  );
}
