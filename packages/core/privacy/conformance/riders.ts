import { aggregate, contract, id, personal, post, saga, service, system, view, z } from 'tradewind';

// Riders and drivers take their ids from two counters. The service `notes` has no mark.

const rider = z.object({ riderId: id, name: personal(z.string(), { subject: 'riderId' }) });
const driver = z.object({ driverId: id, address: personal(z.string(), { subject: 'driverId' }) });
const ride = z.object({ rideId: id, ...rider.shape, ...driver.shape });
const hail = rider.extend({ driverId: id });
const parcel = z.object({ parcelId: id });
const note = z.object({ riderId: id, text: z.string() });

const rides = contract('rides', {
  commands: { Join: rider, Ride: ride, Pack: parcel, Hail: hail },
  events: { Joined: rider, Ridden: ride, Packed: parcel, Hailed: hail },
});
const drivers = contract('drivers', { commands: { Hire: driver }, events: { Hired: driver } });
const notes = contract('notes', { commands: { Note: note }, events: { Noted: note } });

const stateless = { initial: {}, evolve: {} };
const delivery = saga(rides, 'delivery', { input: parcel.extend(rider.shape), id: 'parcelId' }).waitFor(rides.Packed, {
  key: 'parcelId',
  timeout: '1d',
});

const reminder = saga(notes, 'reminder', { input: z.object({ riderId: id }), id: 'riderId' }).waitFor(notes.Noted, {
  key: 'riderId',
  timeout: '1d',
});

/** Has a bug: it puts the name of a rider into a field of the driver. */
const signs = view('signs', {
  from: [rides, drivers],
  row: z.object({ driverId: id, text: personal(z.string(), { subject: 'driverId' }) }),
  key: 'driverId',
  on: {
    Hired: (_, { driverId, address }) => ({ driverId, text: address }),
    Hailed: (_, { driverId, name }) => ({ driverId, text: name }),
  },
});

const services = [
  service(rides, [
    aggregate(rides, 'rider', {
      id: 'riderId',
      ...stateless,
      decide: { Join: rides.Joined, Ride: rides.Ridden, Hail: rides.Hailed },
    }),
    aggregate(rides, 'parcel', { id: 'parcelId', ...stateless, decide: { Pack: rides.Packed } }),
    view('trips', { from: [rides], row: ride, key: 'rideId', on: { Ridden: (_, data) => data } }),
    view('logbook', { from: [rides], row: ride, key: 'driverId', appends: true, on: { Ridden: (_, data) => data } }),
    post('/hails', rides.Hail),
    post('/riders', rides.Join),
    post('/rides', rides.Ride),
    post('/parcels', rides.Pack),
    delivery,
    post('/deliveries', delivery),
  ]),
  service(drivers, [
    aggregate(drivers, 'driver', { id: 'driverId', ...stateless, decide: { Hire: drivers.Hired } }),
    post('/drivers', drivers.Hire),
    signs,
  ]),
  service(notes, [
    aggregate(notes, 'note', { id: 'riderId', ...stateless, decide: { Note: notes.Noted } }),
    post('/notes', notes.Note),
    reminder,
    post('/reminders', reminder),
  ]),
];

export default { ...system('riders', { services }), services };
