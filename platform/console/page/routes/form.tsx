import { asRecord } from '@tradewind/messages/as-record.ts';
import { scopedId } from '@tradewind/messages/tenant.ts';
import { useRef, useState } from 'preact/hooks';
import { href } from '../address.ts';
import { ApiProblem, isUncertain, messageOf, newTraceId, parseJson, send } from '../api.ts';
import { formatDuration } from '../format.ts';
import { Badge, Failure, Panel } from '../parts/layout.tsx';
import { usePlatform } from '../platform.ts';
import { SagaLinks } from '../sagas/links.tsx';
import { Control, Members } from './controls.tsx';
import { emptyDraft, toValue, type Draft, type Field } from './fields.ts';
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
  const inPath = useDraft('path', { kind: 'object', members: operation.inPath });
  const inQuery = useDraft('query', { kind: 'object', members: operation.inQuery });
  const fields = useDraft('body', body ?? JSON_FIELD);
  const json = useDraft('body', JSON_FIELD);
  const [asJson, setAsJson] = useState(false);
  const [token, setToken] = useState('');
  const { answer, error, uncertain, sending, run } = useSending(operation);
  const shown = asJson ? json : fields;
  const valuesOf = (member: typeof inPath) => toValue(member, member.draft) as Record<string, unknown>;
  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    if (method === 'DELETE' && !confirm(`Send ${id}?`)) return;
    void run(() => ({
      target: toTarget(path, valuesOf(inPath), valuesOf(inQuery)),
      body: body && toValue(shown, shown.draft),
      token: token.trim() || undefined,
    }));
  };
  const toggle = () => {
    if (!asJson) json.change(toJsonText(() => toValue(fields, fields.draft)));
    setAsJson(!asJson);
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
              <Control key={each.name} {...each} required={false} field={field} />
            ),
          )}
          <details>
            <summary>Send as somebody else</summary>
            <Control
              name="token"
              required={false}
              field={TOKEN_FIELD}
              draft={token}
              change={(text) => setToken(String(text))}
            />
          </details>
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
        <Failure error={error} />
        {uncertain && <Uncertainty idempotent={operation.idempotent} />}
      </Panel>
      <div aria-live="polite">{answer && <AnswerPanel answer={answer} />}</div>
    </div>
  );
}

const TOKEN_FIELD: Field = {
  kind: 'text',
  hint: 'Without one you are an operator. `tradewind token --customer ID` makes one for a customer.',
};

function useDraft(name: string, field: Field) {
  const [draft, change] = useState<Draft>(emptyDraft(field));
  return { name, required: true, field, draft, change };
}

/** Converts the form's fields to JSON text. If they are not valid yet, the text starts empty. */
function toJsonText(read: () => unknown): string {
  try {
    return JSON.stringify(read(), null, 2);
  } catch {
    return '';
  }
}

/**
 * Sends the form's request. A write with an unknown outcome keeps its idempotency key, so that resending it takes
 * effect once.
 */
function useSending({ method }: Operation) {
  const [outcome, setOutcome] = useState<{ answer?: Answer; error?: string; uncertain?: boolean; sending?: boolean }>(
    {},
  );
  const open = useRef(new Map<string, string>());
  const attempt = async (request: Request) => {
    const { target, body, token } = request;
    const said = JSON.stringify(request);
    const before = open.current.get(said);
    const [key, traceId, started] = [before ?? crypto.randomUUID(), newTraceId(), performance.now()];
    const result = await send(method, target, { body, key, traceId, token, deadlineMs: DEADLINE_MS })
      .then(({ status, text }) => {
        const answer = { request, status, text, tookMs: performance.now() - started, traceId };
        return { answer, uncertain: isUncertain(new ApiProblem(answer.status, ''), before !== undefined) };
      })
      .catch((error: unknown) => ({ error: messageOf(error), uncertain: true }));
    if (result.uncertain) open.current.set(said, key);
    else open.current.delete(said);
    return { ...result, uncertain: result.uncertain && method !== 'GET' };
  };
  const run = async (read: () => Request) => {
    if (outcome.sending) return;
    setOutcome({ sending: true });
    try {
      setOutcome(await attempt(read()));
    } catch (error) {
      setOutcome({ error: messageOf(error) });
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
