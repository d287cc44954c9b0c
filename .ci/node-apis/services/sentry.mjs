import * as Sentry from '@sentry/node'
Sentry.init({ dsn: `http://public@${process.env.PEER}/1`, tracesSampleRate: 1 })
const { default: express } = await import('express')
express()
  .get('/', (_, response) => {
    Sentry.captureException(new Error('reported-error'))
    response.send('ok')
  })
  .listen(process.env.PORT, '127.0.0.1')
