-- A sysbench script that repeats one statement in autocommit mode.

sysbench.cmdline.options = {
   statement = {"The statement to repeat", "SELECT 1"},
}

local connection

function thread_init()
   connection = sysbench.sql.driver():connect()
end

function event()
   connection:query(sysbench.opt.statement)
end

function thread_done()
   connection:disconnect()
end
