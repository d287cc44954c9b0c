import { createServer } from 'node:http'
import { DBOS } from '@dbos-inc/dbos-sdk'
const order = DBOS.registerWorkflow(
  async () => {
    await DBOS.runStep(async () => console.log('reserve'), { name: 'reserve' })
    const messages = [await DBOS.recv('pay', 600), await DBOS.recv('pay', 600)]
    await DBOS.setEvent('paid', true)
    return messages.join()
  },
  { name: 'order' },
)
const payer = DBOS.registerWorkflow(
  async () => {
    await DBOS.send('order', 'one', 'pay')
    await DBOS.send('order', 'two', 'pay')
    return 'sent'
  },
  { name: 'payer' },
)
DBOS.setConfig({ name: 'shop', systemDatabaseUrl: 'postgres://postgres@db/postgres', enableOTLP: false })
await DBOS.launch().catch((error) => {
  console.log(error.message)
  process.exit(1)
})
if (process.env.MIGRATE) {
  await DBOS.shutdown()
  process.exit(0)
}
createServer(async (_, response) => {
  try {
    await DBOS.startWorkflow(order, { workflowID: 'order' })()
    await DBOS.startWorkflow(payer, { workflowID: 'payer' })()
  } catch {
    response.statusCode = 500
  }
  response.end()
}).listen(3000)
