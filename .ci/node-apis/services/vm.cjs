const vm = require('node:vm')
require('./serve.cjs')(
  () =>
    vm.runInNewContext('[n * 2, Date.now(), Math.random()].join(" ")', { n: 21 }) +
    vm.runInThisContext('" " + process.env.HOSTNAME'),
)
