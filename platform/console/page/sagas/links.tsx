import { href } from '../address.ts';
import { ApiProblem } from '../api.ts';
import { usePlatform } from '../platform.ts';
import { usePolled } from '../poll.ts';
import { findSaga } from '../search/find.ts';

/** The most saga ids that are looked up, since a batch of messages may belong to many sagas. */
const MAX_IDS = 5;

/** Links to the sagas that have these ids, if there are any. */
export function SagaLinks({ ids }: { ids: string[] }) {
  const { system, ownPages } = usePlatform();
  const candidates = ids.slice(0, MAX_IDS).flatMap((id) => system.sagas.map(({ name }) => ({ name, id })));
  const find = (candidate: { name: string; id: string }) =>
    findSaga(candidate.name, candidate.id).then(
      (story) => (story ? [candidate] : []),
      (error: unknown) => (error instanceof ApiProblem && error.status < 500 ? [] : Promise.reject(error)),
    );
  const { value: found = [] } = usePolled(
    async () => (await Promise.all(candidates.map(find))).flat(),
    (last) => (last.length > 0 ? 60_000 : 10_000),
    JSON.stringify(candidates),
  );
  return (
    <>
      {found.map(({ name, id }) => [
        <a key={`${name} ${id}`} href={href(['sagas', name, id])}>
          {name} {id}
        </a>,
        ...ownPages
          .filter(({ showsSaga }) => showsSaga === name)
          .map(({ path, title }) => (
            <a key={`${path} ${id}`} href={href([path, id])}>
              Show in {title}
            </a>
          )),
      ])}
    </>
  );
}
