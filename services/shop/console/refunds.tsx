import { readableId } from '@tradewind/messages/readable-id.ts';
import { Badge, call, Failure, href, Panel, Table, usePolled, type Tone } from 'tradewind/console';
import { formatMoney, type Money } from './money.ts';

interface OrderRefunds {
  items: {
    refundId: string;
    status: string;
    amount: Money;
    lines: { productId: string; quantity: number }[];
    reason?: string;
    detail?: string;
  }[];
  refunded: Money;
}

const TONES: Record<string, Tone> = { refunded: 'good', rejected: 'bad' };

/** Shows the refunds of an order, if it has any. The order itself stays confirmed. */
export function Refunds({ orderId, total }: { orderId: string; total: Money }) {
  const path = `/orders/${encodeURIComponent(orderId)}/refunds`;
  const { value, error } = usePolled(() => call<OrderRefunds>('GET', path), 2_000);
  if (error === undefined && !value?.items.length) return null;
  return (
    <Panel title="Refunds" aside={value && `${formatMoney(value.refunded)} of ${formatMoney(total)} went back`}>
      <Failure error={error} />
      <Table
        label="Refunds"
        columns={['units', 'state', 'reason', { number: 'amount' }]}
        rows={value?.items.map(({ refundId, status, amount, lines, reason, detail }) => ({
          key: refundId,
          cells: [
            <a href={href(['sagas', 'refund', refundId])}>
              {lines.map(({ productId, quantity }) => `${quantity} × ${readableId(productId)}`).join(', ')}
            </a>,
            <>
              <Badge tone={TONES[status] ?? 'busy'}>{status}</Badge> {detail}
            </>,
            reason,
            formatMoney(amount),
          ],
        }))}
        empty="There is none."
      />
    </Panel>
  );
}
