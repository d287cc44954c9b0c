const { appendFile, readFile } = require('node:fs/promises')

module.exports = ({ router }) => {
  router.post('/notes', async (context) => {
    await appendFile('notes', context.request.body.name, { flush: true })
    context.status = 201
  })
  router.get('/notes', async (context) => {
    context.body = await readFile('notes', 'utf8')
  })
}
