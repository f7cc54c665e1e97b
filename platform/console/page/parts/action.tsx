import { useContext, useEffect, useRef, useState } from 'preact/hooks';
import type { ActionProps } from '../extension.d.ts';
import { messageOf, NoAnswer } from '../api.ts';
import { Failure } from './layout.tsx';
import { KeepFailure } from './notice.tsx';

/** A button that runs an action. It never uses the `disabled` attribute, which would take the focus from it. */
export function Action({ run, confirm: question, primary, disabled, label, children }: ActionProps) {
  const [busy, setBusy] = useState(false);
  const [error, setError] = useLastingFailure();
  const act = async () => {
    if (busy || disabled || (question !== undefined && !confirm(question))) return;
    setBusy(true);
    setError(undefined);
    try {
      await run();
    } catch (failure) {
      const isUncertain = failure instanceof NoAnswer && failure.method !== 'GET';
      setError(messageOf(failure) + (isUncertain ? ' The request may have taken effect all the same.' : ''));
    }
    setBusy(false);
  };
  return (
    <>
      <button
        type="button"
        class={primary ? 'primary' : undefined}
        aria-label={label}
        aria-disabled={disabled}
        aria-busy={busy}
        onClick={act}
      >
        {children}
      </button>
      <Failure error={error} />
    </>
  );
}

/** Holds the failure of an action, and hands it to the page when the button goes. */
function useLastingFailure(): [string | undefined, (text: string | undefined) => void] {
  const [error, setError] = useState<string>();
  const { current: own } = useRef<{ text?: string | undefined; isGone?: true; keep?: (text: string) => void }>({});
  own.keep = useContext(KeepFailure);
  const handOver = () => void (own.isGone && own.text !== undefined && own.keep?.(own.text));
  useEffect(() => () => ((own.isGone = true), handOver()), []);
  return [error, (text) => ((own.text = text), setError(text), handOver())];
}

/**
 * Asks the operator why they do something that stays on record.
 * @returns undefined if they back out
 * @throws Error for an empty reason
 */
export function askReason(question: string): string | undefined {
  const reason = prompt(question)?.trim();
  if (reason === '') throw new Error('Nothing was done, since you gave no reason.');
  return reason;
}
