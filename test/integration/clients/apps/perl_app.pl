# A sample lending library application that uses DBD::mysql. Arguments: HOST PORT USER PASSWORD.
use strict;
use warnings;
use utf8;
use DBI;

my ($host, $port, $user, $password) = @ARGV;
for my $prepare (0, 1) {
    my $db = DBI->connect("DBI:mysql:host=$host;port=$port;mysql_server_prepare=$prepare", $user, $password,
        { RaiseError => 1, PrintError => 0, mysql_enable_utf8mb4 => 1 });
    $db->do('DROP DATABASE IF EXISTS app_perl');
    $db->do('CREATE DATABASE app_perl CHARACTER SET utf8mb4');
    $db->do('USE app_perl');
    $db->do('CREATE TABLE loan (id INT AUTO_INCREMENT PRIMARY KEY, reader VARCHAR(30) UNIQUE, fee DECIMAL(8,2))');
    my $insert = $db->prepare('INSERT INTO loan (reader, fee) VALUES (?, ?)');
    $insert->execute('Ann 📚', 1.25);
    $insert->execute('Bo', undef);
    die 'wrong last insert ID' unless $db->{mysql_insertid} == 2;
    $db->begin_work;
    $db->do('DELETE FROM loan');
    $db->rollback;
    my $rows = $db->selectall_arrayref('SELECT reader, fee FROM loan ORDER BY id');
    die 'wrong rows' unless @$rows == 2 && $rows->[0][0] eq 'Ann 📚' && $rows->[0][1] eq '1.25' && !defined $rows->[1][1];
    eval { $insert->execute('Bo', 1) };
    die 'a duplicate reader did not fail with ER_DUP_ENTRY (1062)' unless $db->err == 1062;
    $db->do('DROP DATABASE app_perl');
    $db->disconnect;
}
print "ok\n";
