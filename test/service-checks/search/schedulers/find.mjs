// node find.mjs [CASE | SCHEDULER]… checks each bug and its fix with the installed package. A case is JOB:SCHEDULER:PERIOD:REPLICAS.
import { checkOperations, httpFake, postgres, redis } from 'petrel/testing'

const PATTERNS = { second: '* * * * * *', minute: '* * * * *', hour: '0 * * * *', day: '30 3 * * *' }
const SCHEDULERS = ['node-cron', 'nestjs', 'bullmq', 'pg-boss']
const ALL = [
  ...SCHEDULERS.flatMap((name) => [`sweep:${name}:day:1`, `remind:${name}:hour:2`]),
  'sweep:node-cron:second:1',
  'queue:pg-boss::1',
]
const SCHEMA = `CREATE TABLE reminders (id serial PRIMARY KEY, sent bool DEFAULT false);
  CREATE TABLE orders (id serial PRIMARY KEY, state text, due timestamptz)`
const post = (path) => () => fetch(`http://api:3000${path}`, { method: 'POST' })

/** The beginning of the entry that a finding must offer for `known`, which names the cause. */
function expectedOf(job, scheduler, replicas) {
  // With a second store, a table has the name of its service.
  const orders = scheduler === 'bullmq' ? 'db/orders' : 'orders'
  if (job === 'sweep') return `race: pay || background (overwritten by background) in ${orders}.state`
  // A queue gives each run of a schedule to one replica.
  const runsEverywhere = replicas > 1 && ['node-cron', 'nestjs'].includes(scheduler)
  return runsEverywhere ? 'repeated: remind (replicas) in mail/POST /send' : 'repeated: remind ('
}

function check(job, scheduler, period, replicas, isFixed) {
  const env = { JOB: job, SCHEDULER: scheduler, PATTERN: PATTERNS[period] ?? '', FIXED: isFixed ? '1' : '' }
  return checkOperations({
    name: `${job}-${scheduler}`,
    services: {
      db: postgres({ schema: SCHEMA }),
      ...(scheduler === 'bullmq' && { cache: redis() }),
      mail: httpFake(),
      api: { run: './service.mjs', env, replicas, ready: 3000 },
    },
    ...(job === 'sweep'
      ? { setup: async () => void (await post('/orders')()), operations: { pay: post('/pay') } }
      : { operations: { remind: post('/reminders') } }),
  })
}

const expand = (given) => (SCHEDULERS.includes(given) ? ALL.filter((name) => name.split(':')[1] === given) : given)

for (const name of process.argv.length > 2 ? process.argv.slice(2).flatMap(expand) : ALL) {
  const [job, scheduler, period, replicas] = name.split(':')
  for (const isFixed of [false, true]) {
    const began = process.cpuUsage()
    const { message: report, findings: found = [] } = await check(
      job,
      scheduler,
      period,
      Number(replicas),
      isFixed,
    ).then(
      () => ({ message: '' }),
      (error) => error,
    )
    const ids = Array.from(report.matchAll(/^\d+\. (.*)/gm), ([, id]) => id)
    // With pg-boss 10, a connection that is lost while a job is being completed ends in an uncaught error.
    const onlyCrashes = scheduler === 'pg-boss' && ids.length > 0 && ids.every((id) => id.startsWith('crash'))
    const expected = expectedOf(job, scheduler, Number(replicas))
    const isFound = found.flatMap(({ known }) => known).some((entry) => entry.startsWith(expected))
    const isRight = isFixed ? report === '' || onlyCrashes : isFound && !ids.some((id) => id.startsWith('lost'))
    const findings = ids.join('; ') || 'no finding'
    const seconds = (process.cpuUsage(began).user / 1e6).toFixed(0)
    console.log(`${isRight ? 'ok' : 'WRONG'} ${name} ${isFixed ? 'fix' : 'bug'}: ${findings} (${seconds} CPU s)`)
    if (isRight) continue
    console.log(report)
    process.exitCode = 1
  }
}
