import { readableId } from '@tradewind/messages/readable-id.ts';
import { useId, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { Failure, formatCount } from 'tradewind/console';
import { formatMoney, type Money } from './money.ts';
import { useSearch, type Catalogue, type Search } from './search.ts';
import { toId } from './to-id.ts';

export interface Product {
  productId: string;
  name: string;
  price: Money;
  available: number;
}

interface Customer {
  customerId: string;
  name: string;
  available: Money;
}

const PRODUCTS: Catalogue<Product> = { path: '/products', idOf: ({ productId }) => productId, most: 100 };
const CUSTOMERS: Catalogue<Customer> = { path: '/customers', idOf: ({ customerId }) => customerId, most: 5 };

interface ProductProps {
  chosen: Product | undefined;
  /** The product ids in the order's lines. A product that is not among them is proposed first. */
  taken: (string | undefined)[];
  choose(product: Product | undefined): void;
}

/** Proposes a product of those that the search finds. @returns the products to offer, and how the user picks one. */
function useChoice({ chosen, taken, choose }: ProductProps, search: Search<Product> | undefined, text: string) {
  const { matches = [] } = search ?? {};
  const proposed = matches.find(({ productId }) => !taken.includes(productId)) ?? matches[0];
  // A product that the user picked stays selected. A proposed one changes with the search results, which may yet
  // include the product whose id was typed.
  const isOwnChoice = useRef(false);
  const isFinal = search !== undefined && search.state !== 'searching';
  useLayoutEffect(() => {
    if (chosen && isOwnChoice.current) return;
    const exact = matches.find(({ productId }) => productId === toId(text));
    choose(exact ?? chosen ?? proposed);
    isOwnChoice.current = isFinal;
  }, [search]);
  const isListed = !chosen || matches.some(({ productId }) => productId === chosen.productId);
  const offered = isListed ? matches : [chosen, ...matches];
  const pick = (at: number) => {
    isOwnChoice.current = true;
    choose(offered[at]);
  };
  return { offered, pick };
}

/** A product search field, with the list of its results. */
export function ProductPicker(props: ProductProps) {
  const { chosen, choose } = props;
  const [text, setText] = useState('');
  const { search, error } = useSearch(PRODUCTS, text);
  const { offered, pick } = useChoice(props, search, text);
  const list = useRef<HTMLSelectElement>(null);
  const hint = useId();
  return (
    <>
      <label class="field">
        Search
        <input
          type="search"
          placeholder="name or id"
          value={text}
          aria-describedby={hint}
          onInput={({ currentTarget }) => (choose(undefined), setText(currentTarget.value))}
          // Enter moves to the list, since it would otherwise place the order with a product that the user has not seen
          // yet.
          onKeyDown={(event) => event.key === 'Enter' && (event.preventDefault(), list.current?.focus())}
        />
      </label>
      <label class="field product">
        Product
        <select
          ref={list}
          value={chosen?.productId ?? ''}
          required
          onChange={({ currentTarget }) => pick(currentTarget.selectedIndex)}
        >
          {offered.map(({ productId, name, price, available }) => (
            <option key={productId} value={productId}>
              {name}, {formatMoney(price)}, {available} left
            </option>
          ))}
        </select>
      </label>
      <div class="found">
        <small id={hint} class="quiet" role="status">
          {chosen && `Id ${readableId(chosen.productId)}. `}
          {error === undefined && describeSearch(search, text, 'product')}
        </small>
        <Failure error={error && `The products cannot be read, and are asked for again. ${error}`} />
      </div>
    </>
  );
}

/**
 * A field for a customer's id, with the customers whose name or id matches. It also works while customers cannot be
 * read.
 */
export function CustomerPicker({ text, setText }: { text: string; setText(text: string): void }) {
  const { search, error } = useSearch(CUSTOMERS, text);
  const exact = search?.matches.find(({ customerId }) => customerId === toId(text));
  const field = useRef<HTMLInputElement>(null);
  const hint = useId();
  return (
    <>
      <label class="field">
        Customer
        <input
          ref={field}
          value={text}
          required
          placeholder="name or id"
          autocomplete="off"
          aria-describedby={hint}
          onInput={({ currentTarget }) => setText(currentTarget.value)}
        />
      </label>
      <div class="found">
        <small id={hint} class="quiet" role="status">
          {exact
            ? `${exact.name}, with ${formatMoney(exact.available)} of credit left.`
            : describeSearch(search, text, 'customer') || 'Choose one:'}
        </small>
        {!exact &&
          search?.matches.map(({ customerId, name }) => (
            <button
              key={customerId}
              type="button"
              onClick={() => (field.current?.focus(), setText(readableId(customerId)))}
            >
              {name} <span class="quiet">{readableId(customerId)}</span>
            </button>
          ))}
        <Failure error={error && `The customers cannot be read, but an id will do. ${error}`} />
      </div>
    </>
  );
}

function describeSearch(search: Search<unknown> | undefined, text: string, noun: string): string {
  if (!search) return 'Searching…';
  const { state, seen, matches } = search;
  if (state === 'searching') return `Searching: ${formatCount(seen)} ${noun}s so far…`;
  if (state === 'more') return `The first ${matches.length} ${noun}s are offered. Type to find others.`;
  if (matches.length > 0) return '';
  return text.trim() === '' ? `There are no ${noun}s yet.` : `No ${noun} has this name or id.`;
}
