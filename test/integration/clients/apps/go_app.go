// A sample lending library application that uses go-sql-driver. Arguments: HOST PORT USER PASSWORD.
package main

import (
	"database/sql"
	"fmt"
	"os"

	"github.com/go-sql-driver/mysql"
)

func must(err error) {
	if err != nil {
		panic(err)
	}
}

func main() {
	address := fmt.Sprintf("%s:%s@tcp(%s:%s)/", os.Args[3], os.Args[4], os.Args[1], os.Args[2])
	admin, err := sql.Open("mysql", address)
	must(err)
	_, err = admin.Exec("DROP DATABASE IF EXISTS app_go")
	must(err)
	_, err = admin.Exec("CREATE DATABASE app_go CHARACTER SET utf8mb4")
	must(err)
	db, err := sql.Open("mysql", address+"app_go?parseTime=true&charset=utf8mb4")
	must(err)
	_, err = db.Exec("CREATE TABLE loan (id INT AUTO_INCREMENT PRIMARY KEY, reader VARCHAR(30) UNIQUE, due DATETIME(3))")
	must(err)
	insert, err := db.Prepare("INSERT INTO loan (reader, due) VALUES (?, ?)")
	must(err)
	result, err := insert.Exec("Ann 📚", "2024-02-29 12:00:00.125")
	must(err)
	if id, _ := result.LastInsertId(); id != 1 {
		panic("wrong first insert ID")
	}
	tx, err := db.Begin()
	must(err)
	_, err = tx.Exec("DELETE FROM loan")
	must(err)
	must(tx.Rollback())
	var reader string
	var due sql.NullTime
	must(db.QueryRow("SELECT reader, due FROM loan WHERE id = ?", 1).Scan(&reader, &due))
	if reader != "Ann 📚" || due.Time.Nanosecond() != 125000000 {
		panic("wrong row")
	}
	_, err = insert.Exec("Ann 📚", nil)
	if duplicate, ok := err.(*mysql.MySQLError); !ok || duplicate.Number != 1062 {
		panic("a duplicate reader did not fail with ER_DUP_ENTRY (1062)")
	}
	_, err = admin.Exec("DROP DATABASE app_go")
	must(err)
	fmt.Println("ok")
}
