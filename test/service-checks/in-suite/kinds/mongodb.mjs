import { once } from 'node:events'
import { BSON, GridFSBucket, MongoClient } from 'mongodb'
import { mapValues, serveKinds } from './kit.mjs'

const client = await MongoClient.connect(process.env.STORE_URL)
const db = client.db()

const TYPES = {
  double: (n) => n + 0.5,
  infinity: (n) => [0, Infinity, -Infinity][n],
  string: String,
  object: (n) => ({ a: { n } }),
  array: (n) => [1, n],
  binary: (n) => Buffer.from([128 + n]),
  uuid: (n) => new BSON.UUID(`a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a1${n}`),
  vector: (n) => BSON.Binary.fromInt8Array(new Int8Array([n])),
  object_id: (n) => new BSON.ObjectId(String(n).repeat(24)),
  boolean: (n) => [true, false, null][n],
  date: (n) => new Date(n),
  regex: (n) => new RegExp(`a${n}`),
  code: (n) => new BSON.Code(`return ${n}`),
  integer: (n) => new BSON.Int32(n),
  timestamp: (n) => new BSON.Timestamp({ t: 1, i: n }),
  long: (n) => BSON.Long.fromString(`900719925474099300${n}`),
  decimal: (n) => new BSON.Decimal128(`1.0000000000000000000${n}`),
  bounds: (n) => [0, new BSON.MinKey(), new BSON.MaxKey()][n],
  reference: (n) => new BSON.DBRef('other', n),
}

const asField = (valueOf) => (name) => ({
  read: async () => ((await db.collection(name).findOne({ v: { $eq: valueOf(0) } })) === null ? 1 : 0),
  write: (n) => db.collection(name).updateOne({ _id: 1 }, { $set: { v: valueOf(n) } }, { upsert: true }),
})

const appendTo = (collection) => ({
  read: async () => (await collection.findOne({}, { sort: { n: -1 } })).n,
  write: (n) => collection.insertOne({ at: new Date(), sensor: 'a', n }),
})
const withOptions = (options) => (name) => ({
  ...appendTo(db.collection(name)),
  create: () => db.createCollection(name, options),
})
const withIndex = (keys) => (name) => ({
  ...appendTo(db.collection(name)),
  create: () => db.collection(name).createIndex(keys),
})

const OBJECTS = {
  capped: withOptions({ capped: true, size: 4096, max: 2 }),
  clustered: withOptions({ clusteredIndex: { key: { _id: 1 }, unique: true } }),
  validated: withOptions({ validator: { n: { $gte: 0 } }, collation: { locale: 'en' } }),
  expiring: (name) => ({
    ...appendTo(db.collection(name)),
    create: () => db.collection(name).createIndex({ at: 1 }, { expireAfterSeconds: 3600 }),
  }),
  text_index: withIndex({ sensor: 'text' }),
  hashed_index: withIndex({ n: 'hashed' }),
  wildcard_index: withIndex({ '$**': 1 }),
  geo_index: (name) => ({
    ...withIndex({ v: '2dsphere' })(name),
    ...asField((n) => ({ type: 'Point', coordinates: [n, 1] }))(name),
  }),
  view: (name) => ({
    ...withOptions({ viewOn: `${name}_base`, pipeline: [] })(name),
    write: appendTo(db.collection(`${name}_base`)).write,
  }),
  materialized_view: (name) => ({
    ...appendTo(db.collection(name)),
    write: (n) => db.aggregate([{ $documents: [{ _id: 1, n }] }, { $merge: name }]).toArray(),
  }),
  gridfs: (name) => ({
    read: async () => (await db.collection(`${name}.files`).countDocuments()) - 1,
    write: (n) => once(new GridFSBucket(db, { bucketName: name }).openUploadStream('file').end(String(n)), 'finish'),
  }),
  time_series: withOptions({ timeseries: { timeField: 'at', metaField: 'sensor' }, expireAfterSeconds: 3600 }),
  stored_script: () => asField(Number)('system.js'),
  other_database: (name) => appendTo(client.db(`${db.databaseName}_other`).collection(name)),
  validator: (name) => ({
    create: () => db.createCollection(name),
    read: async () => (await db.collection(name).options()).validator.n,
    write: (n) => db.command({ collMod: name, validator: { n } }),
  }),
  index: (name) => ({
    read: async () => (await db.collection(name).indexes()).length - 2,
    write: (n) => db.collection(name).createIndex({ [`field${n}`]: 1 }),
  }),
}

async function createCounter(name) {
  const calls = db.collection(`calls_${name}`)
  await calls.insertOne({ _id: 1, n: 0 })
  return () => calls.updateOne({ _id: 1 }, { $inc: { n: 1 } })
}

await serveKinds({ ...mapValues(TYPES, asField), ...OBJECTS }, createCounter, () => client.close())
