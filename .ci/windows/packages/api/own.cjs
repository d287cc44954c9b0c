console.log(require('own'), require.resolve('own'))
