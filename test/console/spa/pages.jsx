import { call, Failure, pages, Panel, Table, usePolled } from 'tradewind/console';

function Occupancy() {
  const { value, error } = usePolled(() => call('GET', '/bookings?status=confirmed'), 2_000);
  const rows = value?.items.map(({ bookingId, roomId }) => ({ key: bookingId, cells: [roomId, bookingId] }));
  return (
    <Panel title="Rooms that are taken">
      <Failure error={error} />
      <Table label="Rooms" columns={['room', 'booking']} rows={rows} empty="All rooms are free." />
    </Panel>
  );
}

function Broken() {
  throw new Error('no such lamp');
}

export default pages([
  { path: 'occupancy', title: 'Occupancy', Page: Occupancy },
  { path: 'broken', title: 'Broken', Page: Broken },
]);
