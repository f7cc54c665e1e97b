import { useRef, useState } from 'preact/hooks';
import { call, Failure, href, isUncertain, Panel } from 'tradewind/console';
import { CustomerPicker, ProductPicker, type Product } from './pickers.tsx';
import { toId } from './to-id.ts';

interface NewOrder {
  customerId: string;
  paymentMethod: string;
  lines: { productId: string | undefined; quantity: number }[];
}

interface Line {
  key: number;
  product?: Product | undefined;
  quantity: string;
}

const METHODS = ['card-ok', 'card-declined', 'card-slow', 'card-late', 'card-twice', 'card-unavailable'];

/** Renders a form that places an order, and then shows its audit trail. */
export function PlaceOrderPage() {
  const [customer, setCustomer] = useState('c-0001');
  const [lines, setLines] = useState<Line[]>([{ key: 0, quantity: '1' }]);
  const { place, sending, isOpen, problem } = usePlacing();
  const button = useRef<HTMLButtonElement>(null);
  const submit = async (event: SubmitEvent) => {
    event.preventDefault();
    const outcome = await place({
      customerId: toId(customer),
      paymentMethod: String(new FormData(event.currentTarget as HTMLFormElement).get('method')),
      lines: lines.map(({ product, quantity }) => ({ productId: product?.productId, quantity: Number(quantity) })),
    });
    // The fields are about to be locked, and one of them may have the focus.
    if (outcome === 'open') button.current?.focus();
  };
  const change = (key: number, part: Partial<Line>) =>
    setLines((now) => now.map((line) => (line.key === key ? { ...line, ...part } : line)));
  const add = () => setLines([...lines, { key: (lines.at(-1)?.key ?? 0) + 1, quantity: '1' }]);
  return (
    <Panel title="New order">
      <form class="fields" onSubmit={(event) => void submit(event)}>
        <fieldset class="item" disabled={isOpen}>
          <legend class="hidden">Who orders</legend>
          <CustomerPicker text={customer} setText={setCustomer} />
        </fieldset>
        <label class="field">
          Pays by
          <select name="method" disabled={isOpen}>
            {METHODS.map((each) => (
              <option key={each}>{each}</option>
            ))}
          </select>
        </label>
        {lines.map(({ key, product, quantity }, at) => (
          <fieldset class="item line" key={key} disabled={isOpen}>
            <legend class="hidden">Line {at + 1}</legend>
            <ProductPicker
              chosen={product}
              taken={lines.map((line) => line.product?.productId)}
              choose={(chosen) => change(key, { product: chosen })}
            />
            <Quantity value={quantity} change={(text) => change(key, { quantity: text })} />
            {lines.length > 1 && (
              <button type="button" onClick={() => setLines(lines.filter((line) => line.key !== key))}>
                Remove line {at + 1}
              </button>
            )}
          </fieldset>
        ))}
        <p class="actions">
          <button type="button" disabled={isOpen} onClick={add}>
            Add a line
          </button>
          <button ref={button} class="primary" aria-busy={sending}>
            {isOpen ? 'Ask again' : 'Place the order'}
          </button>
        </p>
        <Failure error={problem} />
      </form>
    </Panel>
  );
}

function Quantity({ value, change }: { value: string; change(text: string): void }) {
  return (
    <label class="field quantity">
      Quantity
      <input
        type="number"
        min={1}
        step={1}
        required
        value={value}
        onInput={(event) => change(event.currentTarget.value)}
      />
    </label>
  );
}

/**
 * A hook that places an order. After an unknown outcome it resends the same request with the same key, so the order is
 * placed once.
 */
function usePlacing() {
  const [open, setOpen] = useState<{ key: string; body: NewOrder }>();
  const [problem, setProblem] = useState<string>();
  const [sending, setSending] = useState(false);
  const place = async (body: NewOrder): Promise<'open' | undefined> => {
    if (sending) return undefined;
    const request = open ?? { key: crypto.randomUUID(), body };
    setSending(true);
    setProblem(undefined);
    try {
      const { orderId, version } = await call<{ orderId: string; version: number }>('POST', '/orders', request);
      location.hash = href(['orders', orderId], { version: String(version) });
      return undefined;
    } catch (error) {
      const isOpen = isUncertain(error, open !== undefined);
      const advice = isOpen ? ' The order may have been placed all the same: ask again, and it is placed once.' : '';
      setProblem((error instanceof Error ? error.message : String(error)) + advice);
      setOpen(isOpen ? request : undefined);
      setSending(false);
      return isOpen ? 'open' : undefined;
    }
  };
  return { place, sending, isOpen: open !== undefined, problem };
}
