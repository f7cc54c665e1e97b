import { useEffect, useState } from 'preact/hooks';
import { call, Failure, href, isUncertain, Panel } from 'tradewind/console';
import { formatMoney, type Money } from './money.ts';

interface Product {
  productId: string;
  name: string;
  price: Money;
  available: number;
}

interface NewOrder {
  /** Under this key it is placed once, however often it is sent. */
  key: string;
  customerId: string;
  paymentMethod: string;
  lines: { productId: string; quantity: number }[];
}

const METHODS = ['card-ok', 'card-declined', 'card-slow', 'card-late', 'card-twice', 'card-unavailable'];

/** A form that places an order, and then shows its audit trail. */
export function PlaceOrderPage() {
  const [products, setProducts] = useState<Product[]>([]);
  const [lines, setLines] = useState([{ productId: '', quantity: 1 }]);
  const [sending, setSending] = useState(false);
  const [problem, setProblem] = useState<string>();
  const [open, setOpen] = useState<NewOrder>(); // sent, and without a certain answer: until there is one, the button asks for it again
  useEffect(() => {
    call<{ items: Product[] }>('GET', '/products?limit=100').then(
      ({ items }) => {
        setProducts(items);
        setLines((now) =>
          now.map((line, at) => (line.productId === '' ? { ...line, productId: items[at]?.productId ?? '' } : line)),
        );
      },
      (error: Error) => setProblem(error.message),
    );
  }, []);
  const change = (at: number, part: Partial<(typeof lines)[number]>) =>
    setLines(lines.map((line, index) => (index === at ? { ...line, ...part } : line)));
  const place = async (event: SubmitEvent) => {
    event.preventDefault();
    const order = open ?? { ...readForm(event.currentTarget as HTMLFormElement), key: crypto.randomUUID(), lines };
    setSending(true);
    try {
      const { key, ...body } = order;
      const { orderId, version } = await call<{ orderId: string; version: number }>('POST', '/orders', { key, body });
      location.hash = href(['orders', orderId], { version: String(version) });
    } catch (error) {
      setProblem(error instanceof Error ? error.message : String(error));
      setOpen(isUncertain(error, open !== undefined) ? order : undefined);
    }
    setSending(false);
  };
  return (
    <Panel title="New order">
      <form class="fields" onSubmit={(event) => void place(event)}>
        <label class="field">
          Customer
          <input
            name="customer"
            disabled={open !== undefined}
            defaultValue="c-0001"
            required
            maxLength={64}
            pattern="[A-Za-z0-9_\-][A-Za-z0-9_.\-]*"
          />
        </label>
        <label class="field">
          Pays by
          <select name="method" disabled={open !== undefined}>
            {METHODS.map((each) => (
              <option key={each}>{each}</option>
            ))}
          </select>
        </label>
        {lines.map((line, at) => (
          <fieldset class="item" key={at} disabled={open !== undefined}>
            <legend class="hidden">Line {at + 1}</legend>
            <label class="field">
              Product
              <select
                value={line.productId}
                required
                onChange={(event) => change(at, { productId: event.currentTarget.value })}
              >
                {products.map((each) => (
                  <option key={each.productId} value={each.productId}>
                    {each.name}, {formatMoney(each.price)}, {each.available} left
                  </option>
                ))}
              </select>
            </label>
            <label class="field">
              Quantity
              <input
                type="number"
                min={1}
                max={10000}
                step={1}
                required
                value={line.quantity}
                onInput={(event) => change(at, { quantity: event.currentTarget.valueAsNumber })}
              />
            </label>
            {lines.length > 1 && (
              <button type="button" onClick={() => setLines(lines.filter((_, index) => index !== at))}>
                Remove line {at + 1}
              </button>
            )}
          </fieldset>
        ))}
        <p class="actions">
          <button
            type="button"
            disabled={open !== undefined || lines.length >= Math.min(15, products.length)}
            onClick={() => setLines([...lines, { productId: findUnusedProduct(products, lines), quantity: 1 }])}
          >
            Add a line
          </button>
          <button class="primary" disabled={sending || products.length === 0}>
            {open ? 'Ask again' : 'Place the order'}
          </button>
        </p>
        {problem === undefined ? (
          products.length === 0 && <p class="quiet">There are no products yet.</p>
        ) : (
          <Problem text={problem} isOpen={open !== undefined} />
        )}
      </form>
    </Panel>
  );
}

function readForm(form: HTMLFormElement): Pick<NewOrder, 'customerId' | 'paymentMethod'> {
  const fields = new FormData(form);
  return { customerId: String(fields.get('customer')), paymentMethod: String(fields.get('method')) };
}

function Problem({ text, isOpen }: { text: string; isOpen: boolean }) {
  return (
    <Failure
      error={isOpen ? `${text} The order may have been placed all the same: ask again, and it is placed once.` : text}
    />
  );
}

function findUnusedProduct(products: Product[], lines: { productId: string }[]): string {
  return products.find((each) => !lines.some((line) => line.productId === each.productId))?.productId ?? '';
}
