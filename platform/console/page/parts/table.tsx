import type { TableProps } from '../extension.d.ts';
import { Empty } from './layout.tsx';

export function Table({ label, columns, rows, empty }: TableProps) {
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

/** Links to the next page of a list, and back to its first. @param at the address of the page with a cursor */
export function Pager(props: { cursor: string | undefined; next: string | undefined; at(cursor?: string): string }) {
  const { cursor, next, at } = props;
  if (cursor === undefined && next === undefined) return null;
  return (
    <p class="actions">
      {cursor !== undefined && <a href={at()}>First page</a>}
      {next !== undefined && <a href={at(next)}>Next page</a>}
    </p>
  );
}
