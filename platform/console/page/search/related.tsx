import { scopedId } from '@tradewind/messages/tenant.ts';
import { IdLink } from '../parts/layout.tsx';
import { usePlatform } from '../platform.ts';
import { usePolled } from '../poll.ts';
import { findById } from './find.ts';

const ID_FIELD = /(^id|Id)$/;

/** Links to all else that has an id. @param props `here` is the address of the page, which is left out. */
export function Related({ id, here }: { id: string; here: string }) {
  const { system } = usePlatform();
  const { value } = usePolled(() => findById(system, id), 30_000, id);
  const others = value?.hits.filter(({ address }) => address !== here) ?? [];
  if (others.length === 0) return null;
  return (
    <p class="actions">
      <span class="quiet">With the same id:</span>
      {others.map(({ kind, name, address }) => (
        <a key={address} href={address}>
          {`${kind} ${name}`.trim()}
        </a>
      ))}
    </p>
  );
}

/** Shows the value of a field. That of a field such as `roomId` links to everything with that id. */
export function FieldValue({ field, value, tenant }: { field: string; value: unknown; tenant: string | undefined }) {
  if (typeof value !== 'string') return <>{JSON.stringify(value) ?? ''}</>;
  return isIdField(field) && value !== '' ? <IdLink id={scopedId(tenant, value)} text={value} /> : <>{value}</>;
}

export function isIdField(field: string): boolean {
  return ID_FIELD.test(field);
}
