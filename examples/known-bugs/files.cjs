// The calls to packages that use files. A store saves the value that it is given, and returns it if given none.
const assert = require('node:assert/strict')
const fs = require('node:fs')
const { setTimeout: sleep } = require('node:timers/promises')
const util = require('node:util')

const { promisify } = util

const read = () => fs.readFileSync('data', 'utf8')

const atomicStore = (write) => async (value) => (value ? promisify(write)('data', value) : read())

function lowdbStore({ JSONFile }) {
  const file = new JSONFile('data')
  return (value) => (value ? file.write(value) : file.read())
}

const withStorage = (work) => async (storage) => {
  await storage.init()
  await storage.setItem('key', 'first')
  return () => work(storage)
}

async function contendForStaleLock(lock) {
  await sleep(20_000)
  const attempts = await Promise.allSettled([0, 0, 1, 2].map((delayMs) => sleep(delayMs).then(lock)))
  assert.ok(attempts.filter(({ status }) => status === 'fulfilled').length < 2, 'The lock has two holders')
}

module.exports = {
  lowdb: lowdbStore,
  'lowdb-shared': lowdbStore,
  'atomic-file': atomicStore,
  'atomic-directory': atomicStore,

  nedb(Datastore) {
    // Both versions call these functions, which Node.js has removed.
    Object.assign(util, { isDate: util.types.isDate, isRegExp: util.types.isRegExp })
    const db = new Datastore({ filename: 'data' })
    const run = (method, ...items) => promisify(db[method]).apply(db, items)
    return async (value) => {
      await run('loadDatabase')
      return value ? run('insert', { value }) : (await run('findOne', { value: 'first' }))?.value
    }
  },

  'atomic-order': (write) => async () => {
    await Promise.all(['first', 'second'].map(atomicStore(write)))
    assert.equal(read(), 'second', 'The older write wins')
  },

  'persist-read': withStorage((storage) => Promise.all([storage.setItem('key', 'second'), storage.getItem('key')])),

  'persist-write': withStorage(async (storage) => {
    await Promise.all(['a long value', 'short'].map((value) => storage.setItem('key', value)))
    return storage.getItem('key')
  }),

  lockfile({ lock }) {
    fs.writeFileSync('data.lock', '')
    return () => contendForStaleLock(() => promisify(lock)('data.lock', { stale: 10_000 }))
  },

  'proper-lockfile'({ lock }) {
    fs.mkdirSync('data.lock')
    return () => contendForStaleLock(() => lock('data', { stale: 10_000, realpath: false }))
  },
}
