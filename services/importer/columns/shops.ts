import type { DateOrder } from '@tradewind/cli/spreadsheets/values/times.ts';
import { COMMON_NAMES } from './common-names.ts';
import type { Column, Fields } from './fields.ts';

/** The format in which one shop software exports its orders. */
export interface Shop {
  /** The shop's names for each import column. If a column has several, the first cell that is not blank counts. */
  columns: Partial<Record<Column, string[]>>;
  /** Sets of column names that identify this shop's exports. All names of one set must be present. */
  signs?: string[][];
  /** The order of day and month in dates, if the shop always uses the same. */
  dates?: DateOrder;
  /** The currency of amounts that name none. */
  currency?: string;
  /** Fixed values for columns that this shop's exports lack. */
  constants?: Partial<Fields>;
  /** Set if a row without a product sums up an order, and says who placed it. */
  hasSummaryRows?: true;
  /** Matches remark lines, which are not data rows. */
  remarks?: RegExp;
}

/** The format that is used if the column names match no known shop. */
export const ANY_SHOP = 'any';

const LINE_ITEMS = {
  placedAt: ['Created at'],
  customerId: ['Email', 'Phone', 'Billing Name'],
  productId: ['Lineitem sku', 'Lineitem name'],
  productName: ['Lineitem name'],
  quantity: ['Lineitem quantity'],
  unitPrice: ['Lineitem price'],
  currency: ['Currency'],
  status: ['Financial Status'],
};

/** The known export formats, by the name that `--from` takes. */
export const shops = {
  shopify: {
    columns: { ...LINE_ITEMS, orderId: ['Name'], discount: ['Lineitem discount'], cancelledAt: ['Cancelled at'] },
    signs: [['Name', 'Lineitem name']],
  },
  squarespace: { columns: { ...LINE_ITEMS, orderId: ['Order ID'] }, signs: [['Order ID', 'Lineitem name']] },
  woocommerce: {
    signs: [
      ['Order Number', 'Item Cost'],
      ['item_quantity', 'item_total'],
    ],
    columns: {
      placedAt: ['Order Date', 'date'],
      orderId: ['Order Number', 'Order ID'],
      customerId: ['Email (Billing)', 'billing_email', 'Customer Email', 'Customer ID'],
      productId: ['SKU', 'item_sku', 'Item Name', 'Name', 'Product Name'],
      productName: ['Item Name', 'Name', 'Product Name'],
      quantity: ['Quantity', 'item_quantity', 'Quantity (- Refund)'],
      unitPrice: ['Item Cost'],
      lineTotal: ['item_total', 'Order Line Total'],
      currency: ['Order Currency', 'Currency'],
      status: ['Order Status', 'status'],
    },
  },
  etsy: {
    signs: [['Sale Date', 'Listing ID']],
    columns: {
      placedAt: ['Sale Date'],
      orderId: ['Order ID'],
      customerId: ['Buyer', 'Ship Name'],
      productId: ['SKU', 'Listing ID'],
      productName: ['Item Name'],
      quantity: ['Quantity'],
      unitPrice: ['Price'],
      currency: ['Currency'],
    },
    dates: 'mdy',
  },
  amazon: {
    signs: [['purchase-date', 'item-price']],
    columns: {
      placedAt: ['purchase-date'],
      orderId: ['amazon-order-id', 'order-id'],
      customerId: ['buyer-email', 'buyer-name'],
      productId: ['sku', 'asin'],
      productName: ['product-name'],
      quantity: ['quantity-purchased', 'quantity'],
      lineTotal: ['item-price'],
      discount: ['item-promotion-discount'],
      currency: ['currency'],
      status: ['order-status', 'item-status'],
    },
  },
  ebay: {
    signs: [['Sales Record Number', 'Sold For']],
    columns: {
      placedAt: ['Sale Date'],
      orderId: ['Order Number', 'Sales Record Number'],
      customerId: ['Buyer Username'],
      productId: ['Custom Label', 'Item Number'],
      productName: ['Item Title'],
      quantity: ['Quantity'],
      unitPrice: ['Sold For'],
    },
    hasSummaryRows: true,
    remarks: /^\d+,?\s*record\(s\) downloaded|^Seller ID\b/,
  },
  shopee: {
    signs: [['Order Creation Date', 'Deal Price']],
    columns: {
      placedAt: ['Order Creation Date'],
      orderId: ['Order ID'],
      customerId: ['Username (Buyer)'],
      productId: ['SKU Reference No.', 'Parent SKU Reference No.', 'Product Name'],
      productName: ['Product Name'],
      quantity: ['Quantity'],
      unitPrice: ['Deal Price'],
      status: ['Order Status'],
    },
  },
  lazada: {
    signs: [['orderNumber', 'lazadaSku']],
    columns: {
      placedAt: ['createTime'],
      orderId: ['orderNumber'],
      customerId: ['customerEmail', 'customerName'],
      productId: ['sellerSku', 'lazadaSku'],
      productName: ['itemName'],
      unitPrice: ['unitPrice'],
      status: ['status'],
    },
    constants: { quantity: '1' },
  },
  tiktok: {
    signs: [['Created Time', 'SKU Subtotal After Discount']],
    columns: {
      placedAt: ['Created Time'],
      orderId: ['Order ID'],
      customerId: ['Buyer Username'],
      productId: ['Seller SKU', 'SKU ID'],
      productName: ['Product Name'],
      quantity: ['Quantity'],
      lineTotal: ['SKU Subtotal After Discount'],
      status: ['Order Status'],
      cancelledAt: ['Cancelled Time'],
    },
    dates: 'dmy',
  },
  wix: {
    signs: [['Date created', 'Contact email', 'Qty']],
    columns: {
      placedAt: ['Date created'],
      time: ['Time'],
      orderId: ['Order number'],
      customerId: ['Contact email'],
      productId: ['SKU', 'Item'],
      productName: ['Item'],
      quantity: ['Qty'],
      unitPrice: ['Price'],
      currency: ['Currency'],
      status: ['Payment status'],
    },
  },
  square: {
    signs: [['Transaction ID', 'Net Sales', 'Qty']],
    columns: {
      placedAt: ['Date'],
      time: ['Time'],
      orderId: ['Transaction ID'],
      customerId: ['Customer ID', 'Customer Name'],
      productId: ['SKU', 'Item'],
      productName: ['Item'],
      variant: ['Price Point Name'],
      quantity: ['Qty'],
      lineTotal: ['Net Sales'],
    },
  },
  'online-retail': {
    signs: [['StockCode', 'InvoiceDate']],
    columns: {
      placedAt: ['InvoiceDate'],
      orderId: ['InvoiceNo', 'Invoice'],
      customerId: ['Customer ID'],
      productId: ['StockCode'],
      productName: ['Description'],
      quantity: ['Quantity'],
      unitPrice: ['UnitPrice', 'Price'],
    },
    dates: 'mdy',
    currency: 'GBP',
  },
  superstore: {
    signs: [['Order ID', 'Ship Mode', 'Sales']],
    columns: {
      placedAt: ['Order Date'],
      orderId: ['Order ID'],
      customerId: ['Customer ID'],
      productId: ['Product ID'],
      productName: ['Product Name'],
      quantity: ['Quantity'],
      lineTotal: ['Sales'],
    },
    currency: 'USD',
  },
  olist: {
    signs: [['order_item_id', 'freight_value']],
    columns: {
      placedAt: ['order_purchase_timestamp'],
      orderId: ['order_id'],
      customerId: ['customer_id'],
      productId: ['product_id'],
      unitPrice: ['price'],
      status: ['order_status'],
    },
    constants: { quantity: '1' },
    currency: 'BRL',
  },
  [ANY_SHOP]: { columns: COMMON_NAMES },
} as const satisfies Record<string, Shop>;

export type ShopName = keyof typeof shops;
