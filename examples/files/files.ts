import { aggregate, contract, id, on, personal, Problem, Refusal, route, service, z } from 'tradewind';
import { bucket, folderOf } from './bucket.ts';
import { link, type StoredFile } from './link.ts';

const MOST_BYTES = 1_000_000_000;

const announced = z.object({
  type: z.enum(['image/jpeg', 'image/png', 'application/pdf']),
  bytes: z.int().min(1).max(MOST_BYTES),
});
const named = z.object({ fileId: id, ownerId: id });
// An erasure destroys the key, and so makes each copy of the file unreadable, in the bucket's backups too.
const added = named.extend({ ...announced.shape, key: personal(z.string(), { subject: 'ownerId', erased: '' }) });

const files = contract('files', { commands: { Add: added, Remove: named }, events: { Added: added, Removed: named } });

const file = aggregate(files, 'file', {
  id: 'fileId',
  initial: { ownerId: '', type: '', bytes: 0, key: '', isRemoved: false },
  gone: ({ isRemoved, key }) => isRemoved || key === '',
  decide: { Add: files.Added, Remove: (data, { key }) => (key === '' ? refuseUnknown() : files.Removed(data)) },
  evolve: {
    Added: (state, { ownerId, type, bytes, key }) => ({ ...state, ownerId, type, bytes, key }),
    Removed: (state) => ({ ...state, isRemoved: true }),
  },
});

function refuseUnknown(): never {
  throw new Refusal('file-unknown', 'There is no such file.');
}

function pathOf({ fileId, ownerId }: z.output<typeof named>, tenant: string | undefined): string {
  return folderOf({ id: ownerId, tenant }) + fileId;
}

const own = { owner: 'ownerId', uses: [file, bucket], refusals: { 'file-unknown': 404 } } as const;

/** Declares a route that gives the owner of a file a link to it. */
function linkRoute(path: '/files/{id}/upload' | '/files/{id}/download', sign: 'linkToUpload' | 'linkToDownload') {
  return route('GET', path, {
    ...own,
    answers: { 200: link },
    async read({ params, caller }, { use }) {
      const { state } = (await use(file).load(params.id)) ?? refuseUnknown();
      const stored: StoredFile = { ...state, path: pathOf({ ...state, fileId: params.id }, caller.tenant) };
      if (sign === 'linkToDownload' && !(await use(bucket).has(stored.path))) refuseUnknown();
      return { status: 200, headers: { 'cache-control': 'no-store' }, body: await use(bucket)[sign](stored) };
    },
  });
}

export default service(files, [
  route('POST', '/files', {
    ...own,
    body: announced,
    answers: { 201: z.object({ fileId: id }) },
    write({ body, caller }, { use, newId }) {
      if (caller.id === undefined) throw new Problem('forbidden', 'Only a customer can own a file.');
      return files.Add({ ...body, fileId: newId(), ownerId: caller.id, key: use(bucket).newKey() });
    },
    answer: ({ id: fileId }) => ({ status: 201, body: { fileId } }),
  }),
  linkRoute('/files/{id}/upload', 'linkToUpload'),
  linkRoute('/files/{id}/download', 'linkToDownload'),
  route('DELETE', '/files/{id}', {
    ...own,
    answers: { 204: null },
    async write({ params }, { use }) {
      const { state } = (await use(file).load(params.id)) ?? refuseUnknown();
      return files.Remove({ fileId: params.id, ownerId: state.ownerId });
    },
    answer: () => ({ status: 204 }),
  }),
  on(files.Removed).run((removed, { use, tenant }) => use(bucket).remove(pathOf(removed, tenant)), { uses: [bucket] }),
]);
