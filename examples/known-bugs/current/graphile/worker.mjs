import { run } from 'graphile-worker'
try {
  const runner = await run({
    connectionString: 'postgres://postgres@db/postgres',
    concurrency: 2,
    pollInterval: 10_000,
    taskList: { job: ({ id }) => console.log('done', id) },
  })
  console.log('ready')
  await runner.promise
} catch (error) {
  console.log('stopped:', error.message)
}
process.exit(1)
