import { useState } from 'preact/hooks';
import type { LedgerReport } from '../status.ts';
import { href } from './address.ts';
import { ask } from './api.ts';
import { formatCount, formatTime } from './format.ts';
import { Action } from './parts/action.tsx';
import { Badge, Empty, Panel } from './parts/layout.tsx';

const DEADLINE_MS = 300_000;
const MARKS = {
  holds: { tone: 'good', sign: '✓' },
  'holds so far': { tone: 'busy', sign: '…' },
  broken: { tone: 'bad', sign: '✗' },
} as const;

/** The page that runs the ledger check. It does so only on demand, since the check reads every store. */
export function LedgerPage() {
  const [report, setReport] = useState<LedgerReport & { at: number }>();
  const [reading, setReading] = useState(false);
  const check = async () => {
    setReport(undefined);
    setReading(true);
    setReport({
      ...(await ask<LedgerReport>('ledger', 'GET', DEADLINE_MS).finally(() => setReading(false))),
      at: Date.now(),
    });
  };
  return (
    <>
      <p class="lead">The ledger reads every store and the log, and checks the system's invariants against them.</p>
      <Panel
        title="Verdict"
        aside={
          <Action primary run={check}>
            Check the ledger
          </Action>
        }
      >
        <div aria-live="polite">
          {report ? (
            <p class="actions">
              <Badge tone={MARKS[report.verdict].tone}>{report.verdict}</Badge>
              <span class="quiet">
                {formatCount(report.inFlight)} in flight · {formatTime(report.at)}
              </span>
            </p>
          ) : (
            <Empty>{reading ? 'Reading every store…' : 'It is checked only when you ask.'}</Empty>
          )}
        </div>
        <ul class="entries">
          {report?.lines.map(({ name, verdict, inFlight, breaches, moreBreaches, acknowledged }) => (
            <li key={name} class="verdict">
              <span class={MARKS[verdict].tone} role="img" aria-label={verdict}>
                {MARKS[verdict].sign}
              </span>
              <div>
                <Invariant line={name} isBroken={verdict === 'broken'} />
                {inFlight > 0 && <div class="quiet">{formatCount(inFlight)} in flight, and not checked yet</div>}
                {breaches.map((breach) => (
                  <div key={breach} class="bad">
                    {breach}
                  </div>
                ))}
                {moreBreaches && <div class="bad">and {formatCount(moreBreaches)} more</div>}
                {acknowledged !== undefined && (
                  <div class="quiet">
                    {formatCount(acknowledged)} acknowledged: <code>tradewind ledger acknowledgements</code> says why
                  </div>
                )}
              </div>
            </li>
          ))}
        </ul>
        {report?.remarks.map((remark) => (
          <p key={remark} class="quiet">
            {remark} <ParkedLink remark={remark} />
          </p>
        ))}
      </Panel>
    </>
  );
}

/** Links a remark on parked records to their page. */
function ParkedLink({ remark }: { remark: string }) {
  const [, group] = /^Parked by (\S+):/.exec(remark) ?? [];
  return group === undefined ? null : <a href={href(['parked', group])}>Open the parked records</a>;
}

/**
 * Shows the sentence of one invariant, and its name only where an operator must refer to it.
 * @param props `line` has the invariant's name, a colon, and its sentence.
 */
function Invariant({ line, isBroken }: { line: string; isBroken: boolean }) {
  const [name, ...says] = line.split(': ');
  return (
    <span title={name}>
      {says.join(': ')} {isBroken && <small class="quiet">{name}</small>}
    </span>
  );
}
