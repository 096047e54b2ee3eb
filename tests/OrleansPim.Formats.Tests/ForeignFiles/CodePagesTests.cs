using System.Text;
using OrleansPim.Formats.Charsets;

namespace OrleansPim.Tests.Formats.ForeignFiles;

public sealed class CodePagesTests
{
    /// <summary>Goal: nobody is renamed by an import. Method: names of many languages as old programs and spreadsheets save them.</summary>
    [Theory]
    [InlineData("windows-1252", "Jürgen Müller, Bäckerei – “Straße”")]
    [InlineData("windows-1252", "François Lefèvre, Hélène")]
    [InlineData("windows-1252", "Seán O’Brien")]
    [InlineData("windows-1250", "Antonín Dvořák, Růžena Nováková")]
    [InlineData("windows-1250", "Małgorzata Wójcik, Stanisław")]
    [InlineData("windows-1250", "Erzsébet Szőke, Győző")]
    [InlineData("iso-8859-2", "Tomáš Beneš, Jiří")]
    [InlineData("windows-1251", "Анна Иванова")]
    [InlineData("windows-1251", "Пётр Семёнов")]
    [InlineData("koi8-r", "Сергей Прокофьев, Москва")]
    [InlineData("windows-1253", "Γιώργος Παπαδόπουλος")]
    [InlineData("windows-1254", "Ayşe Yıldız, Doğan Şahin")]
    [InlineData("gb2312", "王小明 北京市朝阳区")]
    [InlineData("shift_jis", "やまだ たろう 東京都")]
    [InlineData("macintosh", "Jürgen Müller, Bäckerei, Köln")]
    [InlineData("ibm850", "Jürgen Müller, Bäckerei, Köln")]
    [InlineData("windows-1252", "João Gonçalves; Åsa Öberg; Søren Kjær; Þóra Jónsdóttir")]
    [InlineData("macintosh", "Jürgen Müller")]
    [InlineData("macintosh", "Íñigo Núñez; François Lefèvre; Niccolò Perù")]
    [InlineData("ibm850", "Seán O'Brien; Bäckerei Straße; Café - Äpfel")]
    [InlineData("windows-1250", "Antonín Dvořák; Ľudmila Kováčová; Małgorzata Wójcik; Győző; Željko Šarić; Łukasz Gąsior")]
    [InlineData("iso-8859-2", "Růžena Nováková; Stanisław Żak; Erzsébet Szőke; Ľudmila Kováčová; Józef Świątek")]
    [InlineData("ibm852", "Antonín Dvořák; Růžena Nováková; Małgorzata Wójcik; Erzsébet Szőke")]
    [InlineData("windows-1254", "İbrahim Çağlar")]
    [InlineData("windows-1257", "Jānis Bērziņš; Žydrūnas Šulcas; Ąžuolas Čepas")]
    [InlineData("windows-1251", "Сергей Прокофьев")]
    [InlineData("windows-1251", "Олександр Шевченко; Їжак Євген; Ђорђе Петровић")]
    [InlineData("ibm866", "Анна Иванова; Москва")]
    [InlineData("windows-1255", "דוד כהן; שרה לוי; תל אביב")]
    [InlineData("windows-1256", "محمد علي; فاطمة حسن; القاهرة")]
    [InlineData("windows-874", "สมชาย ใจดี; กรุงเทพมหานคร")]
    [InlineData("gb2312", "Eva Novák – narozeniny")]
    [InlineData("gb2312", "储唉舱次; Eva Novák – narozeniny; Holidays in Málaga")]
    [InlineData("gb2312", "José García, Málaga; 陈静，医生")]
    [InlineData("big5", "陳美玲; 台北市中正區; 林志豪 電話")]
    [InlineData("big5", "黃淑惠")]
    [InlineData("shift_jis", "山田 太郎; スズキ イチロー")]
    [InlineData("ks_c_5601-1987", "김민수; 서울시 강남구")]
    [InlineData("ks_c_5601-1987", "이영희")]
    public async Task Text_is_read_in_the_character_set_in_which_its_letters_are_those_of_a_language(string name, string text)
    {
        var bytes = CodePages.Find(name)!.GetBytes(text);

        var census = await CodePageCensus.TakeAsync(new MemoryStream(bytes), CancellationToken.None);

        Assert.Equal(text, LegacyText.Decode(bytes, null, CodePages.Guess(census)));
    }

    /// <summary>Old phones wrote single properties in UTF-8, whatever the file was saved in later.</summary>
    [Theory]
    [InlineData("gb2312", "小校")]
    [InlineData("gb2312", "灿醋课徊")]
    [InlineData("utf-8", "Chave debaixo do tapête. Élodie")]
    [InlineData("utf-8", "王小明")]
    public void Word_in_a_file_of_East_Asia_is_read_as_it_was_written(string encoding, string text) =>
        Assert.Equal(text, LegacyText.Decode(CodePages.Find(encoding)!.GetBytes(text), null, CodePages.Find("gb2312")!));

    /// <summary>Nobody could tell these apart, so an import shows both.</summary>
    [Fact]
    public async Task What_may_be_in_another_character_set_as_well_is_told()
    {
        var odd = await CodePageCensus.TakeAsync(new MemoryStream(CodePages.Find("windows-1250")!.GetBytes("Győző")), CancellationToken.None);
        var plain = await CodePageCensus.TakeAsync(new MemoryStream(CodePages.Find("windows-1251")!.GetBytes("Анна Иванова, Сергей Прокофьев")), CancellationToken.None);

        CodePages.Guess(odd, out var rival);
        CodePages.Guess(plain, out var none);

        Assert.NotNull(rival);
        Assert.Null(none);
    }

    [Fact]
    public async Task Text_in_UTF_8_has_no_strays_wherever_it_is_cut()
    {
        var text = Encoding.UTF8.GetBytes("Růžena Иванова 🦉 Müller");
        for (var cut = 0; cut <= text.Length; cut++)
        {
            var census = new CodePageCensus();
            census.Add(text.AsSpan(0, cut));
            census.Add(text.AsSpan(cut));
            Assert.Equal(0, census.Strays);
        }

        Assert.Equal(0, (await CodePageCensus.TakeAsync(new MemoryStream(Encoding.Unicode.GetBytes("Name;Müller")), CancellationToken.None)).Strays);
    }
}
