// Each route is one use of Prisma. It answers with its result, or with the class and code of its error.
const assert = require('node:assert/strict')
const { createServer } = require('node:http')
const { setTimeout: sleep } = require('node:timers/promises')
const { PrismaClient, Prisma } = require(`./generated/${process.env.PROVIDER}`)

class Database extends PrismaClient {}
const prisma = new Database()
const isPostgres = process.env.PROVIDER === 'postgresql'

const SAMPLE = {
  big: 9007199254740993n,
  real: 0.1,
  price: new Prisma.Decimal('12345678901234567890.0123456789'),
  flag: true,
  text: 'it\'s "é" \\ ? $1 🐦',
  moment: new Date('2024-02-29T23:59:58.123Z'),
  day: new Date('2024-02-29'),
  clock: new Date('1970-01-01T01:02:03.456Z'),
  json: { list: [1, null, 'two'] },
  bytes: Buffer.from([0, 255, 39]),
  colour: 'BLUE',
  absent: null,
  ...(isPostgres && {
    zoned: new Date('1999-12-31T23:00:00.001Z'),
    uuids: ['3f2b8c1e-7d4a-4e9b-a6c5-0d1e2f3a4b5c'],
    texts: ['a,b', '"', 'NULL'],
    numbers: [1, -2],
    moments: [new Date(0)],
    blobs: [Buffer.from([1, 2])],
    colours: ['RED', 'BLUE'],
    documents: [{ a: 1 }],
  }),
}

function plain(value) {
  if (ArrayBuffer.isView(value)) return [...value]
  if (Array.isArray(value)) return value.map(plain)
  return Prisma.Decimal.isDecimal(value) ? value.toFixed() : value
}

const bump = (client, id) => client.account.update({ where: { id }, data: { balance: { increment: 1 } } })
const hold = (ms) => prisma.$transaction(async (tx) => (await tx.account.count(), sleep(ms)), { timeout: 2 * ms })
const fillPool = (ms) => Promise.all([hold(ms), hold(ms), hold(ms)])
const connectTo = (url) => new PrismaClient({ datasources: { db: { url } } }).$connect()

async function both(first, second, options) {
  const results = await Promise.allSettled([first, second].map((body) => prisma.$transaction(body, options)))
  throw results.find(({ status }) => status === 'rejected').reason
}

const routes = {
  async types() {
    const { id } = await prisma.sample.create({ data: SAMPLE })
    const { big, price, moment, day, text, colour } = SAMPLE
    const found = await prisma.sample.findFirstOrThrow({
      where: { id, big, price, moment, day, text, colour },
      skip: 0,
    })
    for (const [name, value] of Object.entries(SAMPLE))
      assert.deepEqual([name, plain(found[name])], [name, plain(value)])
    return 'same'
  },
  async nested() {
    const data = { id: 3, balance: 0, entries: { create: [{}, {}] } }
    return (await prisma.account.create({ data, include: { entries: true } })).entries.map(({ id }) => id)
  },
  batch: () => prisma.$transaction([bump(prisma, 1), prisma.account.count()]),
  extension: async () => {
    const twice = { needs: { id: true }, compute: ({ id }) => 2 * id }
    return (await prisma.$extends({ result: { account: { twice } } }).account.findUnique({ where: { id: 2 } })).twice
  },
  raw: () =>
    isPostgres
      ? prisma.$queryRaw`SELECT balance FROM "Account" WHERE id = ${2}`
      : prisma.$queryRaw`SELECT balance FROM Account WHERE id = ${2}`,
  async ownArrays() {
    if (!isPostgres) return 'lists'
    const [row] = await prisma.$queryRaw`SELECT '{RED,BLUE}'::"Colour"[] AS colours, '{a,b}'::citext[] AS names`
    assert.deepEqual(plain({ ...row }), plain({ colours: ['RED', 'BLUE'], names: ['a', 'b'] }))
    return 'lists'
  },
  async rollback() {
    await prisma.$transaction(async (tx) => (await bump(tx, 2), assert.fail())).catch(() => {})
    return (await prisma.account.findUnique({ where: { id: 2 } })).balance
  },
  duplicate: () => prisma.account.create({ data: { id: 1, balance: 0 } }),
  foreignKey: () => prisma.entry.create({ data: { accountId: 9 } }),
  missing: () => bump(prisma, 9),
  badSql: () => prisma.$queryRaw`SELECT * FROM absent`,
  expired: () => prisma.$transaction(async (tx) => (await sleep(6000), bump(tx, 1))),
  conflict() {
    const body = async (tx) => (await tx.account.findMany(), await sleep(200), bump(tx, 1))
    return both(body, body, { isolationLevel: 'Serializable' })
  },
  deadlock() {
    const cross = (a, b) => async (tx) => (await bump(tx, a), await sleep(200), bump(tx, b))
    return both(cross(1, 2), cross(2, 1))
  },
  async poolTimeout() {
    const full = fillPool(12_000)
    await sleep(500)
    return prisma.account.count().finally(() => full)
  },
  async maxWait() {
    const full = fillPool(4000)
    await sleep(500)
    return hold(1000).finally(() => full)
  },
  /** After the failures above, every connection must be back. */
  wholePool: async () => (await fillPool(3000)).length,
  reconnect: async () => (await prisma.$disconnect(), prisma.account.count()),
  unreachable: () => connectTo(process.env.DATABASE_URL.replace('@db/', '@db:1/')),
  noDatabase: () => connectTo(process.env.DATABASE_URL.replace(/@db\/\w+/, '@db/absent')),
  slowTransaction: () => prisma.$transaction(async (tx) => (await bump(tx, 1), await sleep(2000), bump(tx, 1))),
  count: () => prisma.account.count(),
  async racyDeposit() {
    const { balance } = await prisma.account.findUnique({ where: { id: 1 } })
    await prisma.account.update({ where: { id: 1 }, data: { balance: balance + 1 } })
  },
  deposit: () => prisma.$transaction(async (tx) => void (await bump(tx, 1), await bump(tx, 2))),
}

createServer(async (request, response) => {
  try {
    response.end(JSON.stringify((await routes[request.url.slice(1)]()) ?? null))
  } catch (error) {
    const code = error.code ?? error.errorCode
    response.writeHead(503).end(JSON.stringify(`${error.name} ${/^P\d/.test(code) ? code : error.message}`))
  }
}).listen(3000)
