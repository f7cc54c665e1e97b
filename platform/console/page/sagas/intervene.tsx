import {
  INTERVENTION_PATHS,
  interveneAll,
  MAX_IDS,
  type InterventionAction,
} from '@tradewind/core/sagas/inspection/intervene-all.ts';
import type { InterventionResult, SagaFilter } from '@tradewind/core/sagas/inspection/schemas.ts';
import { useState } from 'preact/hooks';
import { call } from '../api.ts';
import { countOf } from '../format.ts';
import { Action } from '../parts/action.tsx';

const WORDS = { resume: { verb: 'Resume', done: 'resumed' }, cancel: { verb: 'Cancel', done: 'cancelled' } };
/** The most ids that are named in a sentence. */
const MAX_NAMED = 10;

export function requestIntervention(name: string, action: InterventionAction, body: object) {
  return call<InterventionResult>('POST', `/sagas/${name}/${INTERVENTION_PATHS[action]}`, { body });
}

interface Props {
  name: string;
  /** The actions that apply to the listed state. */
  actions: InterventionAction[];
  /** What is typed into the filter's fields, whether or not it was applied. */
  filter: SagaFilter;
  /** Is called before a dry run, so that the list can show the same sagas. */
  onPreview(): void;
  onChange(): void;
}

/** Resumes or cancels all sagas that match. A dry run comes first, and only the sagas that it has found are changed. */
export function Intervene({ name, actions, filter, onPreview, onChange }: Props) {
  const [last, setLast] = useState<InterventionResult & { action: InterventionAction; isDry: boolean }>();
  const preview = async (action: InterventionAction) => {
    onPreview();
    const found = await interveneAll((cursor) =>
      requestIntervention(name, action, { ...filter, cursor, dryRun: true }),
    );
    setLast({ ...found, action, isDry: true });
  };
  const apply = async ({ action, sagas, skipped }: NonNullable<typeof last>) => {
    const done: InterventionResult = { sagas: [], skipped: [...skipped] };
    for (let at = 0; at < sagas.length; at += MAX_IDS) {
      const ids = sagas.slice(at, at + MAX_IDS).map(({ id }) => id);
      const page = await requestIntervention(name, action, { ...filter, ids, dryRun: false });
      done.sagas.push(...page.sagas);
      done.skipped.push(...page.skipped);
    }
    setLast({ ...done, action, isDry: false });
    onChange();
  };
  return (
    <>
      <div class="actions">
        {actions.map((action) => (
          <Action key={action} run={() => preview(action)}>
            {WORDS[action].verb} all that match…
          </Action>
        ))}
      </div>
      <div role="status">
        {last && (
          <p>
            {countOf(last.sagas.length, 'saga')} {last.isDry && 'would be '}
            {WORDS[last.action].done}
            {listSome(last.sagas)}.
          </p>
        )}
        {[...Map.groupBy(last?.skipped ?? [], ({ why }) => why)].slice(0, MAX_NAMED).map(([why, same]) => (
          <p key={why} class="quiet">
            {countOf(same.length, 'saga')} skipped, since {why}
            {listSome(same)}.
          </p>
        ))}
      </div>
      {last?.isDry && last.sagas.length > 0 && (
        <div class="actions">
          <Action primary run={() => apply(last)}>
            {WORDS[last.action].verb} {countOf(last.sagas.length, 'saga')}
          </Action>
        </div>
      )}
    </>
  );
}

function listSome(sagas: { id: string }[]): string {
  const named = sagas
    .slice(0, MAX_NAMED)
    .map(({ id }) => id)
    .join(', ');
  return named && `: ${named}${sagas.length > MAX_NAMED ? ' and more' : ''}`;
}
