import { asRecord } from '@tradewind/messages/as-record.ts';
import { scopedId } from '@tradewind/messages/tenant.ts';
import { useState } from 'preact/hooks';
import { href } from '../address.ts';
import { ApiProblem, isUncertain, messageOf, newTraceId, parseJson, send } from '../api.ts';
import { formatDuration } from '../format.ts';
import { Badge, Failure, Panel } from '../parts/layout.tsx';
import { useNeedsTenant } from '../parts/tenants.tsx';
import { usePlatform } from '../platform.ts';
import { SagaLinks } from '../sagas/links.tsx';
import { Control, Members } from './controls.tsx';
import { emptyDraft, toDraft, toValue, type Draft, type Field, type Member } from './fields.ts';
import { useKept } from './kept.ts';
import { toTarget, type Operation } from './operations.ts';

interface Answer {
  request: Request;
  status: number;
  text: string;
  tookMs: number;
  traceId: string;
}

interface Request {
  target: string;
  body: unknown;
  token: string | undefined;
}

const JSON_FIELD: Field = { kind: 'json' };
/** The timeout of a request from the form. It is long, since some routes, such as the event feed, wait on purpose. */
const DEADLINE_MS = 60_000;
/** The number of characters of a response that are shown until the user asks for all. */
const SHOWN = 100_000;

/** A form that calls one route, and shows the response. */
export function RouteForm({ operation }: { operation: Operation }) {
  const { id, method, path, summary, body } = operation;
  const [token, setToken] = useKept('token', '');
  const inPath = useDraft(operation, 'path', { kind: 'object', members: operation.inPath });
  const needsTenant = useNeedsTenant() && token.trim() === '';
  const inQuery = {
    ...useDraft(operation, 'query', { kind: 'object', members: operation.inQuery }),
    field: {
      kind: 'object',
      members: operation.inQuery.map((each) => (each.name === 'tenant' ? { ...each, required: needsTenant } : each)),
    } satisfies Field,
  };
  const { shown, asJson, toggle, misfit } = useBody(operation);
  const { answer, error, uncertain, sending, isRepeat, run } = useSending(operation);
  const valuesOf = (member: Member & { draft: Draft }) => toValue(member, member.draft) as Record<string, unknown>;
  const read = () => ({
    target: toTarget(path, valuesOf(inPath), valuesOf(inQuery)),
    body: body && toValue(shown, shown.draft),
    token: token.trim() || undefined,
  });
  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    if (method !== 'DELETE' || confirm(`Send ${id}?`)) void run(read);
  };
  return (
    <div class="stack">
      <Panel title={id}>
        <p class="quiet">{summary}</p>
        <form class="fields" onSubmit={submit}>
          {[inPath, inQuery, ...(body ? [shown] : [])].map(({ field, ...each }) =>
            field.kind === 'object' ? (
              <Members key={each.name} {...each} field={field} />
            ) : (
              <Control key={each.name} {...each} required={body?.kind !== 'json'} field={field} />
            ),
          )}
          <Token token={token} change={setToken} />
          <div class="actions">
            <button class="primary" aria-busy={sending}>
              Send
            </button>
            {body && body.kind !== 'json' && (
              <button type="button" onClick={toggle}>
                {asJson ? 'Back to the fields' : 'Edit as JSON'}
              </button>
            )}
          </div>
        </form>
        <Failure error={misfit ?? error} />
        {isRepeat && (
          <p class="actions" role="status">
            This request was sent already, and its answer is below.
            <button onClick={() => void run(read, { isMeantTwice: true })}>Do it once more</button>
          </p>
        )}
        {uncertain && <Uncertainty idempotent={operation.idempotent} />}
      </Panel>
      <div aria-live="polite">{answer && <AnswerPanel answer={answer} />}</div>
    </div>
  );
}

/** The token that all forms send. It stays in view while it is filled in. */
function Token({ token, change }: { token: string; change(token: string): void }) {
  const tenant = usePlatform().system.hasTenants ? ' --tenant NAME' : '';
  const hint = `Without one you are an operator. \`tradewind token --customer ID${tenant}\` makes one for a customer.`;
  const [startsOpen] = useState(token !== '');
  return (
    <details open={startsOpen || undefined}>
      <summary>Send as somebody else</summary>
      <Control
        name="token"
        required={false}
        field={{ kind: 'text', hint }}
        draft={token}
        change={(text) => change(String(text))}
      />
    </details>
  );
}

/** A draft is kept with its field, so that a route whose schema has changed begins anew. */
function useDraft({ id }: Operation, name: string, field: Field) {
  const [draft, change] = useKept<Draft>(JSON.stringify([id, name, field]), emptyDraft(field));
  return { name, required: true, field, draft, change };
}

/** Holds the body as fields or as JSON, and carries it over from one to the other. */
function useBody(operation: Operation) {
  const fields = useDraft(operation, 'body', operation.body ?? JSON_FIELD);
  const json = useDraft(operation, 'body', JSON_FIELD);
  const [asJson, setAsJson] = useKept(`${operation.id} as JSON`, false);
  const [misfit, setMisfit] = useState<string>();
  const toggle = () => {
    try {
      if (!asJson) json.change(toJsonText(() => toValue(fields, fields.draft)));
      else if (json.draft !== '') fields.change(toDraft(fields, toValue(json, json.draft)));
      setAsJson(!asJson);
      setMisfit(undefined);
    } catch (error) {
      setMisfit(messageOf(error));
    }
  };
  return { shown: asJson ? json : fields, asJson, toggle, misfit };
}

/** Converts the form's fields to JSON text. If they are not valid yet, the text starts empty. */
function toJsonText(read: () => unknown): string {
  try {
    return JSON.stringify(read(), null, 2);
  } catch {
    return '';
  }
}

interface Outcome {
  answer?: Answer;
  error?: string;
  uncertain?: boolean;
  sending?: boolean;
  /** Set if Send was pressed for the write that has just succeeded. */
  isRepeat?: boolean;
}

/**
 * Sends the form's request. A write with an unknown outcome keeps its idempotency key, so that resending it takes
 * effect once. The write that has succeeded last is sent again only if the user says that they mean it.
 */
function useSending({ id, method }: Operation) {
  const [outcome, setOutcome, current] = useKept<Outcome>(`${id} outcome`, {});
  const [, setOpen, open] = useKept<Record<string, string | undefined>>(`${id} keys`, {});
  const [, setDone, done] = useKept<string | undefined>('last write', undefined);
  const attempt = async (request: Request, said: string) => {
    const { target, body, token } = request;
    const before = open()[said];
    const [key, traceId, started] = [before ?? crypto.randomUUID(), newTraceId(), performance.now()];
    const result: Outcome = await send(method, target, { body, key, traceId, token, deadlineMs: DEADLINE_MS })
      .then(({ status, text }) => {
        const answer = { request, status, text, tookMs: performance.now() - started, traceId };
        return { answer, uncertain: isUncertain(new ApiProblem(answer.status, ''), before !== undefined) };
      })
      .catch((error: unknown) => ({ error: messageOf(error), uncertain: true }));
    if (method === 'GET') return { ...result, uncertain: false };
    setOpen({ ...open(), [said]: result.uncertain ? key : undefined });
    setDone(result.answer && result.answer.status < 300 ? said : undefined);
    return result;
  };
  const run = async (read: () => Request, { isMeantTwice = false } = {}) => {
    if (current().sending) return;
    try {
      const request = read();
      const said = JSON.stringify([id, request]);
      if (said === done() && !isMeantTwice) return setOutcome({ answer: current().answer, isRepeat: true });
      setOutcome({ sending: true });
      setOutcome(await attempt(request, said));
    } catch (error) {
      setOutcome({ answer: current().answer, error: messageOf(error) });
    }
  };
  return { ...outcome, run };
}

function Uncertainty({ idempotent }: { idempotent: boolean }) {
  return (
    <p class="bad">
      The request may have taken effect all the same.
      {idempotent && ' Send it again unchanged: it keeps its key, and takes effect once.'}
    </p>
  );
}

function AnswerPanel({ answer: { request, status, text, tookMs, traceId } }: { answer: Answer }) {
  const [isWhole, setWhole] = useState(false);
  const body = parseJson(text);
  const { id } = asRecord(body) as { id?: unknown };
  const sagaId = useSagaId(id, request);
  const shown = body === undefined ? text : JSON.stringify(body, null, 2);
  const isCut = shown.length > SHOWN && !isWhole;
  const aside = (
    <>
      <Badge tone={status < 300 ? 'good' : 'bad'}>{status}</Badge> {formatDuration(tookMs)}
    </>
  );
  return (
    <Panel title="Answer" aside={aside}>
      {shown !== '' && <pre tabIndex={0}>{isCut ? `${shown.slice(0, SHOWN)}…` : shown}</pre>}
      <p class="actions">
        {isCut && <button onClick={() => setWhole(true)}>Show all of it</button>}
        {status === 202 && sagaId !== undefined && <SagaLinks ids={[sagaId]} />}
        <a href={href(['traces', traceId])}>Its trace</a>
      </p>
    </Panel>
  );
}

/** Returns an answer's id with its tenant. It is undefined if only a token names the tenant, since the page reads no token. */
function useSagaId(id: unknown, { target, token }: Request): string | undefined {
  const { hasTenants } = usePlatform().system;
  if (typeof id !== 'string') return undefined;
  if (!hasTenants) return id;
  const tenant = new URLSearchParams(target.split('?')[1]).get('tenant') ?? undefined;
  return tenant === undefined && token !== undefined ? undefined : scopedId(tenant, id);
}
