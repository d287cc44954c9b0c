import { Redis } from 'ioredis'
import { mapValues, serveKinds } from './kit.mjs'

const redis = new Redis(process.env.STORE_URL)
const run = (command, key, number) => redis.call(...command.replaceAll('@', key).replaceAll('#', number).split(' '))
const fromCount = (count) => count - 1

/** The commands that read and write a key, and what turns the reply into the number. `@` is the key, and `#` the number. */
const TYPES = {
  string: ['GET @', 'SET @ #'],
  bitmap: ['BITCOUNT @', 'SETBIT @ # 1', fromCount],
  bitfield: ['BITFIELD_RO @ GET u8 0', 'BITFIELD @ SET u8 0 20#', ([value]) => value - 200],
  list: ['LINDEX @ 0', 'LPUSH @ #'],
  set: ['SCARD @', 'SADD @ #', fromCount],
  hash: ['HGET @ n', 'HSET @ n #'],
  expiring_field: ['HGET @ n', 'HSETEX @ EX 86400 FIELDS 1 n #'],
  sorted_set: ['ZSCORE @ n', 'ZADD @ # n'],
  geo: ['GEOPOS @ n', 'GEOADD @ # 1 n', ([[longitude]]) => Math.round(longitude)],
  hyperloglog: ['PFCOUNT @', 'PFADD @ #', fromCount],
  stream: ['XLEN @', 'XADD @ * n #', fromCount],
  array: ['ARGET @ 0', 'ARSET @ 0 #'],
  vector_set: ['VCARD @', 'VADD @ VALUES 2 1 # point#', fromCount],
  scripted_vector_set: [
    "EVAL return(redis.call('VCARD','@')) 0",
    "EVAL redis.call('VADD','@','VALUES',2,1,#,'point#') 0",
    fromCount,
  ],
}

const asKey =
  ([read, write, toNumber = Number]) =>
  (key) => ({
    read: async () => toNumber(await run(read, key)),
    write: (number) => run(write, key, number),
  })

const OBJECTS = {
  consumer_group: (key) => ({
    create: () => run('XGROUP CREATE @ workers 0 MKSTREAM', key),
    read: async () => /(\d)-1/.exec(JSON.stringify(await run('XINFO GROUPS @', key)))[1],
    write: (number) => run('XGROUP SETID @ workers #-1', key, number),
  }),
  function: (name) => ({
    read: () => run('FCALL @ 0', name),
    write: (number) =>
      redis.function(
        'LOAD',
        'REPLACE',
        `#!lua name=${name}\nredis.register_function('${name}', function() return ${number} end)`,
      ),
  }),
}

const createCounter = (name) => () => redis.incr(`calls_${name}`)
await serveKinds({ ...mapValues(TYPES, asKey), ...OBJECTS }, createCounter, () => redis.quit())
