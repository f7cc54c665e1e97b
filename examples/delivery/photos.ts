import { aggregate, id, Refusal, route, z } from 'tradewind';
import { bucket, folderOf } from '../files/bucket.ts';
import { link } from '../files/link.ts';
import { orders, picture } from './contracts.ts';
import { deliveries } from './deliveries.ts';
import { ordering } from './ordering.ts';

const photo = aggregate(orders, 'photo', {
  id: 'photoId',
  initial: { orderId: '', customerId: '', photoId: '', type: '', bytes: 0, key: '' },
  gone: ({ key }) => key === '',
  decide: { AddPhoto: orders.PhotoAdded },
  evolve: { PhotoAdded: (_, added) => added },
});

/** The photo is in the customer's folder, which an erasure empties. */
function pathOf({ customerId, photoId }: { customerId: string; photoId: string }): string {
  return folderOf({ id: customerId }) + photoId;
}

export const addPhoto = route('POST', '/orders/{orderId}/photos', {
  uses: [deliveries, photo, bucket],
  roles: ['courier'],
  checksCaller: true,
  body: picture,
  answers: { 201: z.object({ photoId: id, upload: link.optional() }) },
  async write({ params: { orderId }, body, caller }, { use, newId }) {
    const row = await use(deliveries).get(orderId);
    if (row?.status !== 'on-its-way' || row.courierId !== caller.id)
      throw new Refusal('not-carrying', 'You do not carry this order.');
    const key = use(bucket).newKey();
    return orders.AddPhoto({ ...body, orderId, photoId: newId(), customerId: row.customerId, key });
  },
  answer: ({ id: photoId }) => ({ status: 201, body: { photoId } }),
  // An answer must be pure, so the link is signed after the commit.
  async read(_, { use, written: { state } }) {
    const upload = await use(bucket).linkToUpload({ ...state, path: pathOf(state) });
    return { status: 201, body: { photoId: state.photoId, upload } };
  },
});

export const deliver = route('POST', '/orders/{orderId}/deliver', {
  uses: [ordering, photo, bucket],
  roles: ['courier'],
  checksCaller: true,
  body: z.object({ photoId: id }),
  answers: { 202: null },
  async write({ params: { orderId }, body: { photoId } }, { use }) {
    const found = await use(photo).load(photoId);
    const isUploaded = found?.state.orderId === orderId && (await use(bucket).has(pathOf(found.state)));
    if (!isUploaded) throw new Refusal('photo-missing', 'Upload a photo of this delivery first.');
    return { reply: ordering, event: orders.Delivered({ orderId, photoId }) };
  },
  answer: () => ({ status: 202 }),
});

export const showPhoto = route('GET', '/orders/{orderId}/photo', {
  uses: [deliveries, photo, bucket],
  owner: 'customerId',
  answers: { 200: link, 404: null },
  async read({ params }, { use }) {
    const row = await use(deliveries).get(params.orderId);
    const found = row?.photoId ? await use(photo).load(row.photoId) : undefined;
    if (!found) return { status: 404 };
    const download = await use(bucket).linkToDownload({ ...found.state, path: pathOf(found.state) });
    return { status: 200, headers: { 'cache-control': 'no-store' }, body: download };
  },
});
