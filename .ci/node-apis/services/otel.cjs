void require('./otel-setup.cjs')
require('express')()
  .get('/', (_, response) => response.send('ok'))
  .listen(process.env.PORT, '127.0.0.1')
