import { pages } from 'tradewind/console';
import { NotificationsPage } from './notifications.tsx';
import { OrdersPage } from './orders.tsx';
import { PlaceOrderPage } from './place-order.tsx';
import './style.css';

export default pages([
  { path: 'orders', title: 'Orders', Page: OrdersPage, showsSaga: 'saga' },
  { path: 'place-order', title: 'Place an order', Page: PlaceOrderPage },
  { path: 'notifications', title: 'Notifications', Page: NotificationsPage },
]);
