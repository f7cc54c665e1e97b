import { useEffect, useState } from 'preact/hooks';
import { Trace } from './trace.tsx';

const LINK = /^#trace=([0-9a-f]{32})$/;

/** The trace that the page's address names, as a dashboard's exemplars do: `/console#trace=ID`. */
export function LinkedTrace({ select }: { select?: (orderId: string) => void }) {
  const [hash, setHash] = useState(location.hash);
  useEffect(() => {
    const follow = () => setHash(location.hash);
    addEventListener('hashchange', follow);
    return () => removeEventListener('hashchange', follow);
  }, []);
  const [, id] = LINK.exec(hash) ?? [];
  if (id === undefined) return null;
  return (
    <section aria-labelledby="linked-trace-title">
      <h2 id="linked-trace-title">Request {id}</h2>
      <Trace id={id} select={select} />
      <p class="actions">
        <a href="#orders">Close</a>
      </p>
    </section>
  );
}
