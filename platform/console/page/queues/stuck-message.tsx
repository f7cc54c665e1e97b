import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { ComponentChildren } from 'preact';
import { countOf, formatTime } from '../format.ts';
import { nameOfMessage } from '../message-name.ts';
import { IdLink, Json } from '../parts/layout.tsx';
import { usePlatform } from '../platform.ts';

interface Props {
  /** The message's envelope. A record that could not be decoded may lack any field. */
  envelope: Partial<Envelope> | null | undefined;
  /** The key by which a parked record stays in order. */
  orderKey?: string;
  reason: string;
  attempts: number;
  at: string | number;
  /** What has become of the message since. */
  note?: string | undefined;
  /** Whether nobody needs to act, so that the reason is not shown as an alarm. */
  isSettled?: boolean;
  /** What follows the message, such as the later records of its key. */
  more?: ComponentChildren;
  /** The buttons that act on the message. */
  children?: ComponentChildren;
}

/** Shows a parked record or a dead letter. */
export function StuckMessage({ envelope, orderKey, reason, attempts, at, note, isSettled, more, children }: Props) {
  const { system } = usePlatform();
  const { type, correlationid } = envelope ?? {};
  const [firstLine, ...stack] = reason.split('\n');
  return (
    <li class="stuck">
      <div>
        <p class="actions">
          <strong>{typeof type === 'string' ? nameOfMessage(type, system) : 'Unreadable'}</strong>
          {typeof correlationid === 'string' && <IdLink id={correlationid} />}
          <span class="quiet">
            <OrderKey name={orderKey} />
            {formatTime(at)} · {attempts > 0 ? countOf(attempts, 'attempt') : 'not tried'}
          </span>
        </p>
        <p class={attempts > 0 && !isSettled ? 'bad' : 'quiet'}>{firstLine}</p>
        {note && <p>{note}</p>}
        <details>
          <summary>The message{stack.length > 0 && ' and the stack'}</summary>
          <Json value={envelope} />
          {stack.length > 0 && <pre tabIndex={0}>{reason}</pre>}
        </details>
        {more}
      </div>
      <div class="actions">{children}</div>
    </li>
  );
}

function OrderKey({ name }: { name: string | undefined }) {
  return name === undefined ? null : (
    <>
      key <code>{name}</code> ·{' '}
    </>
  );
}
