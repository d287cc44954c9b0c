// Gives a pool of one thread tasks that end the thread, each followed by one that needs its replacement.
const { setTimeout: sleep } = require('node:timers/promises')

const task = require.resolve('./task.cjs')
const POOLS = {
  piscina() {
    const pool = new (require('piscina'))({ filename: task, minThreads: 1, maxThreads: 1 }).on('error', () => {})
    return (input) => pool.run(input)
  },
  workerpool() {
    const pool = require('workerpool').pool(task, { minWorkers: 1, maxWorkers: 1 })
    return (input) => pool.exec('run', [input])
  },
  'jest-worker'() {
    const options = { numWorkers: 1, enableWorkerThreads: true, maxRetries: 0, exposedMethods: ['run'] }
    const pool = new (require('jest-worker').Worker)(task, options)
    return (input) => pool.run(input)
  },
}

async function results() {
  const run = POOLS[process.env.POOL]()
  const all = []
  for (const input of [1, 'exit', 2, 'throw', 3]) {
    all.push(await run(input).catch(({ message }) => message.slice(0, 30)))
    await sleep(50)
  }
  return JSON.stringify(all)
}

if (process.argv[2] === 'print') void results().then((text) => process.stdout.write(text, () => process.exit()))
else
  require('node:http')
    .createServer(async (_request, response) => response.end(await results()))
    .listen(3000)
