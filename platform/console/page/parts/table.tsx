import { useRef } from 'preact/hooks';
import type { PagerProps, TableProps } from '../extension.d.ts';
import { Empty } from './layout.tsx';

/** @param props with `hasFailed`, the page shows an error in place of the rows that are missing. */
export function Table({ label, columns, rows, empty, hasFailed }: TableProps & { hasFailed?: boolean }) {
  if (!rows && hasFailed) return null;
  if (!rows?.length) return <Empty>{rows ? empty : 'No answer yet.'}</Empty>;
  const classOf = (at: number) => (typeof columns[at] === 'string' ? undefined : 'number');
  return (
    <div class="scroll" tabIndex={0} role="group" aria-label={label}>
      <table aria-label={label}>
        <thead>
          <tr>
            {columns.map((column, at) => (
              <th key={at} scope="col" class={classOf(at)}>
                {typeof column === 'string' ? column : column.number}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map(({ key, cells }) => (
            <tr key={key}>
              {cells.map((cell, at) => (
                <td key={at} class={classOf(at)}>
                  {cell}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

export function Pager({ cursor, next, at }: PagerProps) {
  // Once shown, the paging links stay, so that the clicked link keeps the focus while the next page loads.
  const wasShown = useRef(false);
  wasShown.current ||= cursor !== undefined || next !== undefined;
  if (!wasShown.current) return null;
  const link = (title: string, address: string | undefined) => (
    <a href={address} role="link" tabIndex={0} aria-disabled={address === undefined}>
      {title}
    </a>
  );
  return (
    <p class="actions">
      {link('First page', cursor === undefined ? undefined : at())}
      {link('Next page', next === undefined ? undefined : at(next))}
    </p>
  );
}
