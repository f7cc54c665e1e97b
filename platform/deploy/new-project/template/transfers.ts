import { get, post, saga, service, view, z } from 'tradewind';
import { accounts, transfer, transfers } from './contracts.ts';

type Transfer = z.infer<typeof transfer>;
const ofSender = ({ transferId, from, points }: Transfer) => ({ accountId: from, transferId, points });
const ofReceiver = ({ transferId, to, points }: Transfer) => ({ accountId: to, transferId, points });

// No transaction spans two accounts. If a step is refused or the transfer is cancelled, the saga undoes what may have been done.
export const transferring = saga(transfers, 'transfer', {
  input: transfer,
  id: 'transferId',
  started: transfers.Requested,
  confirmed: transfers.Confirmed,
  cancelled: (input, { reason, detail }) => transfers.Cancelled({ ...input, why: detail ?? reason }),
})
  .step(accounts.Withdraw, { data: ofSender, done: accounts.Withdrawn })
  .undo(accounts.Restore, { data: ofSender, done: accounts.Restored })
  .step(accounts.Deposit, { data: ofReceiver, done: accounts.Deposited })
  .undo(accounts.Reclaim, { data: ofReceiver, done: accounts.Reclaimed });

const history = view('history', {
  from: [transfers],
  row: transfer.extend({ status: z.enum(['pending', 'confirmed', 'cancelled']), why: z.string().optional() }),
  key: 'transferId',
  by: ['from', 'status'],
  on: {
    Requested: (_, data) => ({ ...data, status: 'pending' }),
    Confirmed: (_, data) => ({ ...data, status: 'confirmed' }),
    Cancelled: (_, data) => ({ ...data, status: 'cancelled' }),
  },
});

export default service(transfers, [
  transferring,
  post('/transfers', transferring),
  post('/transfers/{transferId}/cancel', transferring.cancel),
  get('/transfers', history),
  get('/transfers/{transferId}', history),
]);
