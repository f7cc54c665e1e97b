/** A steady rate, whether or not earlier visits have ended; or so many visitors, who each come again at once. */
export type Pace = { perSecond: number } | { inFlight: number };

/**
 * Starts visits at a pace, and gives each its number. A visit that throws ends the load.
 * @returns a function that starts no more visits, and resolves with the results of all, or rejects with that error
 */
export function startLoad<Result>(pace: Pace, visit: (number: number) => Promise<Result>): () => Promise<Result[]> {
  const visits: Promise<Result>[] = [];
  let isOpen = true;
  const end = () => {
    isOpen = false;
    clearInterval(timer);
  };
  const begin = () => {
    const visiting = visit(visits.length);
    visits.push(visiting);
    visiting.then(() => void (isOpen && !timer && begin()), end);
  };
  const timer = 'perSecond' in pace ? setInterval(begin, 1_000 / pace.perSecond).unref() : undefined;
  if ('inFlight' in pace) while (visits.length < pace.inFlight) begin();
  return () => {
    end();
    return Promise.all(visits);
  };
}
