// Each function runs `work` on a cron pattern, in the way that its library documents.
const log = (error) => console.error(error.message)

export default {
  async 'node-cron'(pattern, work) {
    const { default: cron } = await import('node-cron')
    cron.schedule(pattern, () => work().catch(log))
  },

  async nestjs(pattern, work) {
    await import('reflect-metadata')
    const { Module } = await import('@nestjs/common')
    const { NestFactory } = await import('@nestjs/core')
    const { Cron, ScheduleModule } = await import('@nestjs/schedule')
    class Tasks {
      run() {
        return work()
      }
    }
    Cron(pattern)(Tasks.prototype, 'run', Object.getOwnPropertyDescriptor(Tasks.prototype, 'run'))
    // oxlint-disable-next-line typescript/no-extraneous-class -- Nest's modules are empty classes
    class App {}
    Module({ imports: [ScheduleModule.forRoot()], providers: [Tasks] })(App)
    await NestFactory.createApplicationContext(App, { logger: ['error'] })
  },

  async bullmq(pattern, work) {
    const { Queue, Worker } = await import('bullmq')
    const connection = { host: 'cache' }
    await new Queue('tasks', { connection }).on('error', log).upsertJobScheduler('task', { pattern })
    new Worker('tasks', work, { connection }).on('error', log)
  },

  async 'pg-boss'(pattern, work) {
    const boss = await startBoss('tasks')
    await boss.schedule('tasks', pattern)
    await boss.work('tasks', work)
  },
}

export async function startBoss(queue) {
  const { default: PgBoss } = await import('pg-boss')
  const boss = new PgBoss('postgres://postgres@db/postgres').on('error', log)
  await boss.start()
  await boss.createQueue(queue)
  return boss
}
