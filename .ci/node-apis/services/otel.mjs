import { register } from 'node:module'
register('@opentelemetry/instrumentation/hook.mjs', import.meta.url)
await import('./otel-setup.cjs')
const { default: express } = await import('express')
express()
  .get('/', (_, response) => response.send('ok'))
  .listen(process.env.PORT, '127.0.0.1')
