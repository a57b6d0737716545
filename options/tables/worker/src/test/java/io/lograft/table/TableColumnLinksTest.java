package io.lograft.table;

import static io.lograft.broker.decode.SchemaFormat.AVRO;
import static io.lograft.broker.decode.SchemaFormat.JSON;
import static io.lograft.broker.decode.SchemaFormat.PROTOBUF;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.table.column.TableColumns;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.iceberg.expressions.Expressions;
import org.apache.iceberg.types.Types;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A field keeps its column when the table's owner or the schema's author makes a harmless change. */
class TableColumnLinksTest {
    private static final String CARD = "{'type':'record','name':'Card','fields':[{'name':'last','type':'int'}]}";
    private static final String CASH = "{'type':'record','name':'Cash','fields':[{'name':'cents','type':'int'}]}";

    private final TableRig rig = new TableRig();

    @Test
    void theOwnerRenamesCommentsMovesAndDropsColumns() throws Exception {
        String json = "{'mail':'m','details':{'a':1},'at':{'city':'c','street':'s'},'phone':'p'}";
        rig.schema(JSON, """
                {'additionalProperties':false,'properties':{'mail':{'type':'string'},'details':{},'phone':{'type':'string'},
                 'at':{'additionalProperties':false,'properties':{'city':{'type':'string'},'street':{'type':'string'}}}}}
                """).value(json);
        rig.alter(table -> table.renameColumn("mail", "email")
                        .updateColumnDoc("details", "What the shop has sent")
                        .moveBefore("at", "details")
                        .deleteColumn("at.street")
                        .deleteColumn("phone"))
                .value(json);
        assertThat(rig.rows()).hasSize(2).containsOnly("(email=m at=(city=c) details={'a':1})");

        rig.alter(table -> table.addColumn("phone", Types.StringType.get())).value(json);
        assertThat(rig.rows()).last().isEqualTo("(email=m at=(city=c) details={'a':1} phone=p)");
    }

    @Test
    void aStructWithoutFieldsHoldsUpTheTableUntilItIsDroppedToo() throws Exception {
        String json = "{'pay':{'last':1},'n':2}";
        rig.avroFields("{'name':'pay','type':" + CARD + "},{'name':'n','type':'int'}")
                .value(json)
                .alter(table -> table.deleteColumn("pay.last"))
                .value(json);
        assertThatThrownBy(rig::commit).hasMessageContaining("column pay were dropped; drop that column too");

        rig.lake.table().updateSchema().deleteColumn("pay").commit();
        assertThat(rig.rows()).containsExactly("(n=2)", "(n=2)");
    }

    @Test
    void aDroppedColumnStaysAwayIfItsFieldChanges() throws Exception {
        rig.schema(PROTOBUF, "syntax = 'proto3'; message User { int32 id = 1; string mail = 2; }")
                .value("{'id':1,'mail':'m'}")
                .alter(table -> table.deleteColumn("mail").updateColumnDoc("id", "The number"))
                .schema(PROTOBUF, "syntax = 'proto3'; message User { int32 id = 1; bytes mail = 2; }")
                .value("{'id':2,'mail':'AQ=='}");

        assertThat(rig.rows()).containsExactly("(id=1)", "(id=2)");
    }

    /** Kafka Connect's converter numbers the fields by their order, so a dropped or inserted one moves the others. */
    @Test
    void renumberedProtobufFieldsKeepTheirColumns() throws Exception {
        for (String names : List.of("mail city zip", "city zip", "name city zip", "mail city zip", "city zip")) {
            rig.schema(PROTOBUF, "syntax = 'proto3';" + messageOf(names)).value(valueOf(names));
        }

        assertThat(rig.rows())
                .containsExactly(
                        "(mail=mail city=city zip=zip)",
                        "(city=city zip=zip)",
                        "(city=city zip=zip name=name)",
                        "(mail=mail city=city zip=zip)",
                        "(city=city zip=zip)");
    }

    @Test
    void aLateRecordWithTheFormerNumbersDoesNotPutADroppedFieldIntoAnotherColumn() throws Exception {
        for (String names : List.of("id mail city", "id city")) {
            rig.schema(PROTOBUF, "syntax = 'proto3';" + messageOf(names)).value(valueOf(names));
        }
        rig.alter(table -> table.deleteColumn("mail"))
                .schema(PROTOBUF, "syntax = 'proto3';" + messageOf("id mail city"))
                .value(valueOf("id mail city"));

        assertThat(rig.rows()).hasSize(3).containsOnly("(id=id city=city)");
    }

    @Test
    void aProtobufFieldThatIsInsertedBeforeTheLastOneGetsItsOwnColumn() throws Exception {
        for (String names : List.of("id city", "id mail city", "id city", "id mail city zip")) {
            rig.schema(PROTOBUF, "syntax = 'proto3';" + messageOf(names))
                    .value(valueOf(names))
                    .commit();
        }

        assertThat(rig.rows())
                .containsExactly(
                        "(id=id city=city)",
                        "(id=id city=city mail=mail)",
                        "(id=id city=city)",
                        "(id=id city=city mail=mail zip=zip)");
    }

    @Test
    void severalProtobufFieldsAreInsertedAtOnce() throws Exception {
        for (String names : List.of("city zip", "name mail city zip")) {
            rig.schema(PROTOBUF, "syntax = 'proto3';" + messageOf(names)).value(valueOf(names));
        }

        assertThat(rig.rows()).containsExactly("(city=city zip=zip)", "(city=city zip=zip name=name mail=mail)");
    }

    @Test
    void aProtobufFieldDoesNotInheritTheColumnOfItsNumber() throws Exception {
        for (String names : List.of("id discount", "id", "id tax", "id fee")) {
            rig.schema(PROTOBUF, "syntax = 'proto3';" + messageOf(names)).value(valueOf(names));
        }

        assertThat(rig.rows())
                .containsExactly("(id=id discount=discount)", "(id=id)", "(id=id tax=tax)", "(id=id fee=fee)");
    }

    @Test
    void aProtobufFieldLeavesTheColumnThatAnOlderVersionGaveItByItsNumber() throws Exception {
        rig.schema(PROTOBUF, "syntax = 'proto3';" + messageOf("discount"))
                .value(valueOf("discount"))
                .commit();
        String links = rig.lake.table().properties().get(TableColumns.PROPERTY);
        String byNumber = links.replaceFirst(
                "\"name\":\"discount\"[^}]*", "\"name\":\"discount\",\"aliases\":[\"(field 1 of Value)\",\"tax\"]");
        rig.lake.table().updateProperties().set(TableColumns.PROPERTY, byNumber).commit();
        rig.schema(PROTOBUF, "syntax = 'proto3';" + messageOf("tax")).value(valueOf("tax"));

        assertThat(rig.rows()).containsExactly("(discount=discount)", "(tax=tax)");
    }

    @Test
    void aRenamedProtobufFieldKeepsAColumnThatTheOwnerHasRenamedToo() throws Exception {
        rig.schema(PROTOBUF, "syntax = 'proto3';" + messageOf("mail"))
                .value(valueOf("mail"))
                .alter(table -> table.renameColumn("mail", "email"))
                .schema(PROTOBUF, "syntax = 'proto3';" + messageOf("email"))
                .value(valueOf("email"));

        assertThat(rig.rows()).containsExactly("(email=mail)", "(email=email)");
    }

    @Test
    void aNewColumnOfDebeziumDoesNotInheritTheNumberOfADroppedOne() throws Exception {
        for (String names : List.of("id mail", "id", "id city")) {
            rig.schema(
                            PROTOBUF,
                            "syntax = 'proto3'; message Envelope { Value before = 1; Value after = 2; string op = 3;"
                                    + messageOf(names) + "}")
                    .value("{'op':'c','after':" + valueOf(names) + "}");
        }

        assertThat(rig.rows())
                .containsExactly(
                        "(after=(id=id mail=mail) op=c)", "(after=(id=id) op=c)", "(after=(id=id city=city) op=c)");
    }

    private static String messageOf(String names) {
        List<String> all = List.of(names.split(" "));
        return all.stream()
                .map(name -> "string " + name + " = " + (all.indexOf(name) + 1) + ";")
                .collect(Collectors.joining("", "message Value {", "}"));
    }

    /** Each field has its name as its value. */
    private static String valueOf(String names) {
        return "{" + names.replaceAll("\\w+", "'$0':'$0'").replace(' ', ',') + "}";
    }

    @Test
    void anAvroAliasIsRemembered() throws Exception {
        rig.avroFields("{'name':'mail','type':'string'}").value("{'mail':'a'}");
        rig.avroFields("{'name':'email','type':'string','aliases':['mail']}")
                .value("{'email':'b'}")
                .commit();
        rig.avroFields("{'name':'email','type':'string'}").value("{'email':'c'}");

        assertThat(rig.rows()).containsExactly("(mail=a)", "(mail=b)", "(mail=c)");
    }

    @Test
    void anAvroAliasAlsoCountsIfTheRenamedFieldComesFirst() throws Exception {
        rig.avroFields("{'name':'email','type':'string','aliases':['mail']}")
                .value("{'email':'a'}")
                .commit();
        rig.avroFields("{'name':'mail','type':'string'}").value("{'mail':'b'}");

        assertThat(rig.rows()).containsExactly("(email=a)", "(email=b)");
    }

    @Test
    void aFieldBecomesAUnion() throws Exception {
        String fields = "{'name':'pay','type':%s},{'name':'l','type':{'type':'array','items':%s}}";
        rig.avroFields(fields.formatted("['null'," + CARD + "]", "'int'")).value("{'pay':{'last':1},'l':[1]}");
        rig.avroFields(fields.formatted("['null'," + CASH + "," + CARD + "]", "['string','int']"))
                .value("{'pay':{'last':2},'l':[2,'x']}")
                .commit();
        rig.value("{'pay':{'cents':3},'l':[]}");

        assertThat(rig.rows())
                .containsExactly(
                        "(pay=(last=1) l=[1])",
                        "(pay=(last=2) l=[2, null] l__string=[null, x])",
                        "(l=[] pay__Cash=(cents=3) l__string=[])");
    }

    @Test
    void aWholeValueBecomesAUnion() throws Exception {
        rig.schema(AVRO, CARD).value("{'last':1}");
        rig.schema(AVRO, "[" + CASH + "," + CARD + "]").value("{'last':2}").commit();
        rig.value("{'cents':3}");

        assertThat(rig.rows()).containsExactly("(last=1)", "(last=2)", "(Cash=(cents=3))");
    }

    @Test
    void aRecordKeepsItsColumnsBesideABranchWithTheSameFields() throws Exception {
        String payment = "{'type':'record','name':'Payment','fields':[{'name':'sum','type':'int'}]}";
        String union = "[" + payment.replace("Payment", "Refund") + "," + payment + "]";
        // These are the second branch with the sum 2, and the first with 3.
        byte[] paid = {2, 4};
        byte[] refunded = {0, 6};
        rig.schema(AVRO, payment).value("{'sum':1}");
        rig.avroFields("{'name':'pay','type':" + payment + "}").value("{'pay':{'sum':1}}");
        rig.schema(AVRO, union).payload(paid).payload(refunded);
        rig.avroFields("{'name':'pay','type':" + union + "}").payload(paid).payload(refunded);

        assertThat(rig.rows())
                .containsExactly(
                        "(sum=1)",
                        "(pay=(sum=1))",
                        "(sum=2)",
                        "(Refund=(sum=3))",
                        "(pay=(sum=2))",
                        "(pay__Refund=(sum=3))");
    }

    @Test
    void aUnionBecomesOneOfItsBranches() throws Exception {
        rig.avroFields("{'name':'pay','type':[" + CASH + "," + CARD + "]},{'name':'n','type':['int','string']}")
                .value("{'pay':{'last':1},'n':1}");
        rig.avroFields("{'name':'pay','type':" + CARD + "},{'name':'n','type':['null','int']}")
                .value("{'pay':{'last':1},'n':1}");

        assertThat(rig.rows()).hasSize(2).containsOnly("(pay=(Card=(last=1)) n=(int=1))");
    }

    @Test
    @Tag("slow")
    void aStructStaysOneWhenItsSchemaOutgrowsTheLimit() throws Exception {
        for (int count : List.of(1_240, 1_260)) {
            String columns = IntStream.range(0, count)
                    .mapToObj(number -> "optional bool c" + number + " = " + (number + 1) + ";")
                    .collect(Collectors.joining());
            rig.schema(
                            PROTOBUF,
                            "syntax = 'proto3'; message E { V before = 1; V after = 2; } message V {" + columns + "}")
                    .value("{'after':{'c0':true}}");
        }

        assertThat(rig.rows()).hasSize(2).containsOnly("(after=(c0=true))");
    }

    @Test
    void aRecordInAMapMayGainAnyName() throws Exception {
        String map = "{'name':'m','type':{'type':'map','values':{'type':'record','name':'E','fields':[{'name':'value',"
                + "'type':{'type':'record','name':'V','fields':[{'name':'unit','type':'int'}]}}%s]}}}";
        rig.avroFields(map.formatted("")).value("{'m':{'k':{'value':{'unit':1}}}}");
        rig.avroFields(map.formatted(",{'name':'unit','type':'int'},{'name':'key','type':'int'}"))
                .value("{'m':{'k':{'value':{'unit':2},'unit':3,'key':4}}}");

        assertThat(rig.rows()).containsExactly("(m={k:(value=(unit=1))})", "(m={k:(value=(unit=2) unit=3 key=4)})");
    }

    @Test
    void namesThatParquetOrAPartitionFieldHaveGetAnother() throws Exception {
        rig.lake
                .table()
                .updateSpec()
                .addField("shard", Expressions.bucket("_key", 2))
                .commit();
        rig.schema(JSON, """
                {'properties':{'1st':{'type':'string'},'_1st':{'type':'string'},'shard':{'type':'string'}}}
                """).value("{'1st':'a','_1st':'b','shard':'c'}").commit();
        rig.value("{'1st':'a','_1st':'b','shard':'c'}");

        assertThat(rig.rows()).hasSize(2).containsOnly("(1st=a _1st__string=b shard__string=c)");
    }

    @Test
    void aTableThatHasTwoSuchNamesContinues() throws Exception {
        rig.alter(table -> table.addColumn("1st", Types.StringType.get()).addColumn("_1st", Types.StringType.get()))
                .schema(JSON, "{'properties':{'1st':{'type':'string'},'_1st':{'type':'string'}}}")
                .value("{'1st':'a','_1st':'b'}");

        assertThat(rig.rows()).containsExactly("(1st=a _1st__string=b)");
    }
}
